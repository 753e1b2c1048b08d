package io.mycelium.cli.fleet;

import io.mycelium.cli.client.LocalNodes;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.warden.ProcessMark;
import io.mycelium.machine.warden.RestartOrder;
import io.mycelium.machine.warden.RestartPlan;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Follows a restart, which needs no more help from the command.
 *
 * @param old the warden that is replaced
 * @param starter the process that starts the next one
 */
record RestartWait(Path data, ProcessMark old, ProcessMark starter, RestartPlan.Mode mode) {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(100);

  /** Returns when the nodes of this installation are ready; throws the reason if they are not. */
  void untilReady(FleetReport report) throws InterruptedException {
    Deadline end = Deadline.after(LIMIT);
    while (!end.isOver()) {
      boolean mayStart = starter.running().isPresent();
      Optional<WardenClient> next =
          WardenClient.find(data).filter(warden -> !warden.state().process().equals(old));
      if (next.isPresent()) {
        WardenState state = next.get().state();
        report.show(state);
        if (FleetReport.isComplete(state)) {
          FleetReport.requireOneRunning(state);
          requireThisInstallation(next.get());
          return;
        }
        if (report.refusal().isPresent()) {
          throw failed(report.refusal().get());
        }
      } else if (!mayStart) {
        throw failed("the next warden has not started; see " + log());
      }
      Deadline.pause(POLL);
    }
    throw failed(
        "the nodes are not ready after %d minutes (%s); see %s and %s/nodes/*/node.log"
            .formatted(LIMIT.toMinutes(), LocalNodes.standings(data, false), log(), data));
  }

  private void requireThisInstallation(WardenClient warden) {
    String home = warden.restartPlan().home();
    if (!home.equals(System.getenv("MYCELIUM_HOME"))) {
      throw new RefusedException(
          "this program has not started, so the machine runs %s again; see %s"
              .formatted(home, log()));
    }
  }

  private String log() {
    return mode == RestartPlan.Mode.SUPERVISED
        ? "the unit's log"
        : RestartOrder.log(data).toString();
  }

  private RefusedException failed(String why) {
    return new RefusedException(
        "%s. The programs stay paused for a limited time. Correct the cause or call the former installation: run 'mycelium restart' again%s"
            .formatted(
                why,
                mode == RestartPlan.Mode.SUPERVISED
                    ? ", unless the unit's next try succeeds"
                    : ", or 'mycelium up --detach' if no warden runs"));
  }
}
