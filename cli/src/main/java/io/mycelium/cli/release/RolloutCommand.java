package io.mycelium.cli.release;

import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.RolloutBody;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for rollouts: a version goes to canaries, then to all nodes, or is rolled back. */
@Command(
    name = "rollout",
    description =
        "Rolls out a version to canary nodes and then to all nodes, or rolls it back on"
            + " failures.")
public final class RolloutCommand extends CommandGroup {

  public RolloutCommand() {
    super("start, status or abort");
  }

  /** Options of {@code start}. */
  static final class StartOptions {
    @Option(
        names = "--canaries",
        paramLabel = "COUNT",
        description =
            "The number of canaries, chosen from the nodes that have the component"
                + " loaded (default: 1).")
    private int count = 1;

    @Option(
        names = "--canary",
        paramLabel = "NODE",
        description = "A canary node: an id, or a name like node-2; may be repeated.")
    private @Nullable List<String> canaries;

    @Option(
        names = "--error-budget",
        paramLabel = "COUNT",
        description = "How many failed tasks and loads are tolerated (default: 0).")
    private int errorBudget;

    @Option(
        names = "--window-limit",
        paramLabel = "DURATION",
        description = "How long to wait for a maintenance window (default: 24h).")
    private @Nullable Duration windowLimit;

    @Option(
        names = "--canary-limit",
        paramLabel = "DURATION",
        description =
            "How long the canaries have to use the version, counted while a window is"
                + " open (default: 15min).")
    private @Nullable Duration canaryLimit;

    @Option(
        names = "--soak",
        paramLabel = "DURATION",
        description = "How long the canaries are monitored after that (default: 10min).")
    private @Nullable Duration soak;

    @Option(
        names = "--watch",
        paramLabel = "DURATION",
        description = "How long all nodes are monitored after that (default: 10min).")
    private @Nullable Duration watch;

    @Option(
        names = "--plan",
        description =
            "Shows the affected nodes, instances, tasks and components without starting the"
                + " rollout.")
    private boolean plan;
  }

  @Command(
      name = "start",
      description =
          "Starts a rollout; the component needs an update policy that limits its version.")
  int start(
      @Mixin FleetCommand verb,
      @Mixin StartOptions options,
      @Parameters(paramLabel = "COMPONENT") String component,
      @Parameters(paramLabel = "VERSION") String version) {
    RolloutBody order =
        new RolloutBody(
            version,
            options.canaries == null
                ? List.of()
                : options.canaries.stream().map(node -> verb.fleet.nodeId(node)).toList(),
            options.count,
            options.errorBudget,
            text(options.windowLimit),
            text(options.canaryLimit),
            text(options.soak),
            text(options.watch),
            options.plan);
    return verb.show(ReleasesApi.START_ROLLOUT.at(component).body(order));
  }

  private static String text(@Nullable Duration duration) {
    return duration == null ? "" : duration.toString();
  }

  @Command(name = "status", description = "Shows the last rollout of a component.")
  int status(@Mixin FleetCommand verb, @Parameters(paramLabel = "COMPONENT") String component) {
    return verb.show(ReleasesApi.GET_ROLLOUT.at(component));
  }

  @Command(name = "abort", description = "Aborts a component's rollout and rolls back.")
  int abort(@Mixin FleetCommand verb, @Parameters(paramLabel = "COMPONENT") String component) {
    return verb.show(ReleasesApi.ABORT_ROLLOUT.at(component));
  }
}
