package io.mycelium.cli.fleet;

import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.task.DrainFollower;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options of {@code node drain} for the tasks that are on the node. */
final class DrainOptions {
  private static final int MAX_NAMED = 5;

  @Option(names = "--wait", description = "Waits until the node has no tasks left.")
  private boolean wait;

  @Option(
      names = "--move",
      description =
          "Restarts the node's tasks on other nodes; the interrupted attempts do not count. A task"
              + " that no other node can run stays. Virtual machines migrate, pods of Kubernetes are evicted, and data whose last copy is on the node moves.")
  private boolean move;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "The timeout of --wait, of each migration and of moving data, in seconds (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  @Option(
      names = "--force",
      description =
          "Lets --wait and --move succeed although the node has the last copy of some data.")
  private boolean force;

  /** Drains the node. Returns when it is empty, or earlier if that was not asked for. */
  void drain(String node, DrainFollower follower) {
    if (!move && !wait) {
      follower.followAndNote(NodesApi.DRAIN_NODE.at(node), true);
      return;
    }
    // The nodes that know "force" also wait without moving.
    follower.requireParameter(move && !force ? "move" : "force");
    var order =
        NodesApi.DRAIN_NODE
            .at(node)
            .query("move", move)
            .query("timeout", limit.toSeconds())
            .query("until-empty", wait);
    DrainWork work =
        follower.follow(force ? order.query("force", true) : order, NodesApi.DrainFacts::drained);
    Optional<String> left = follower.notes(work);
    if (!work.state().equals("done") && work.reason().isEmpty() && work.tasks().isEmpty()) {
      throw new RefusedException(
          "the node is drained, but %s. --force accepts that".formatted(left.orElse("")));
    }
    left.ifPresent(follower::note);
    if (!work.reason().isEmpty()) {
      throw new RefusedException(
          "the drain has ended early: " + follower.command().output.display().named(work.reason()));
    }
    if (!work.tasks().isEmpty()) {
      throw notEmpty(work.tasks());
    }
  }

  private RefusedException notEmpty(List<String> open) {
    // Without --wait, the kinds of the tasks decide how long the node waits.
    return new RefusedException(
        "the node is drained, but still has %d tasks%s (%s); %s"
            .formatted(
                open.size(),
                wait ? " after %d s".formatted(limit.toSeconds()) : "",
                open.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                move
                    ? "no other node can run them, or on-cut-off lets them continue on this one: wait with --wait, or cancel them"
                    : "use --move, or a longer --timeout"));
  }
}
