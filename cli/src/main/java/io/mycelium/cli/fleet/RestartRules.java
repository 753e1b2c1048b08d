package io.mycelium.cli.fleet;

import io.mycelium.cli.autostart.RunningUnit;
import io.mycelium.cluster.MinorVersions;
import io.mycelium.machine.warden.RestartPlan;
import java.util.Optional;

/** The reasons for which a restart is refused, each with its remedy. */
final class RestartRules {
  private static final String DRAIN =
      ". That ends this machine's programs; 'mycelium node drain NODE --wait' lets them finish first";

  private RestartRules() {}

  /**
   * Empty if a program of this version may replace the warden.
   *
   * @param unit the service whose main process the warden is
   */
  static Optional<String> refusal(
      RestartPlan plan, Optional<RunningUnit> unit, String version, boolean force) {
    Optional<String> start =
        unit.map(
                own ->
                    "the warden is the main process of %s, so systemd would end the programs with it; this once, %s"
                        .formatted(own.name(), renew(own)))
            .or(() -> ofMode(plan.mode()));
    if (start.isPresent()) {
      return Optional.of(start.get() + DRAIN);
    }
    for (String other : plan.versions()) {
      if (!MinorVersions.areNeighbours(version, other)) {
        return Optional.of(
            "this program has version %s, and a node of the fleet %s; they may be one minor version apart, so upgrade all machines one version at a time"
                .formatted(version, other));
      }
    }
    return force || plan.silent().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the warden got no answer from %s, which may be frozen; try again, or add --force, with which the work there may start again"
                .formatted(String.join(", ", plan.silent())));
  }

  private static Optional<String> ofMode(RestartPlan.Mode mode) {
    return switch (mode) {
      case DETACHED, SUPERVISED -> Optional.empty();
      case BY_INIT ->
          Optional.of(
              "the warden is process 1 or its child, so its container or service would end with it; restart or replace that instead, or without one, run 'mycelium down' and 'mycelium up --detach'");
      case FOREGROUND ->
          Optional.of(
              "the warden runs in the foreground, and nothing would start the next one; restart its container or service, or without one, run 'mycelium down' and 'mycelium up --detach'");
    };
  }

  private static String renew(RunningUnit unit) {
    return "run 'mycelium autostart enable' (for a unit that you wrote, copy from its --print) and '%s restart %s'"
        .formatted(unit.systemctl(), unit.name());
  }
}
