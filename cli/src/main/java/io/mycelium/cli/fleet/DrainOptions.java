package io.mycelium.cli.fleet;

import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.task.NodeData;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ResourcesApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code node drain} for the tasks that are on the node. */
final class DrainOptions {
  private static final Duration POLL = Duration.ofMillis(300);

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
  void drain(String node, DrainFollower follower, NodeData data) throws InterruptedException {
    if (move) {
      move(node, follower, data);
      return;
    }
    if (wait && !force) {
      data.requireNoLastCopy("drains the node all the same");
    }
    follower.followAndNote(NodesApi.DRAIN_NODE.at(node), data, NodeData.Step.DRAIN);
    if (wait) {
      awaitTasks(node, follower, data);
    }
  }

  private void move(String node, DrainFollower follower, NodeData data) {
    // An older node would ignore the parameter, and drain the node with its tasks still on it.
    if (!offersMove(follower.client())) {
      throw tooOld("Nothing was changed");
    }
    var order =
        NodesApi.DRAIN_NODE
            .at(node)
            .query("move", true)
            .query("timeout", limit.toSeconds())
            .query("until-empty", wait);
    DrainWork work = follower.follow(order, true).orElseThrow(() -> tooOld("The node is drained"));
    Optional<String> left = follower.notes(work);
    if (work.reason().isEmpty() && work.tasks().isEmpty() && left.isPresent() && !force) {
      throw new RefusedException(
          "the node is drained, but %s. --force accepts that".formatted(left.get()));
    }
    left.ifPresent(data::note);
    if (!work.reason().isEmpty()) {
      throw new RefusedException("the drain has ended early: " + work.reason());
    }
    if (!work.tasks().isEmpty()) {
      throw notEmpty(work.tasks(), wait ? limit : DrainWork.MOVE_PATIENCE);
    }
  }

  private static boolean offersMove(ApiClient client) {
    return client
        .json(NodesApi.GET_OPEN_API.at())
        .path("paths")
        .path(NodesApi.DRAIN_NODE.name().path())
        .at("/post/parameters")
        .valueStream()
        .anyMatch(parameter -> parameter.path("name").asText().equals("move"));
  }

  private static RefusedException tooOld(String effect) {
    return new RefusedException(
        "the node that was asked is of an older version, which does not move tasks itself. %s; run this command with the 'mycelium' of that version, or give --url the address of an upgraded node"
            .formatted(effect));
  }

  private void awaitTasks(String node, DrainFollower follower, NodeData data) {
    ApiClient client = follower.client();
    Deadline end = Deadline.after(limit);
    int shown = 0;
    for (List<String> open = open(client, node, data);
        !open.isEmpty();
        open = open(client, node, data)) {
      if (end.isOver()) {
        throw notEmpty(open, limit);
      }
      if (open.size() != shown) {
        shown = open.size();
        follower.say("waiting for %d tasks".formatted(shown));
      }
      Polling.pause(POLL);
    }
  }

  /** In the order in which a task passes the states, so that none is missed between two lists. */
  private static List<String> open(ApiClient client, String node, NodeData data) {
    return Stream.of("placed", "running", "cancelling")
        .map(
            state ->
                client.json(
                    ResourcesApi.all(ResourceKind.TASKS).query("node", node).query("state", state)))
        .flatMap(list -> Answers.items(list).valueStream())
        .filter(task -> !data.isServedBy(task))
        .map(Answers::name)
        .distinct()
        .toList();
  }

  private RefusedException notEmpty(List<String> open, Duration patience) {
    return new RefusedException(
        "the node is drained, but still has %d tasks after %d s (%s); %s"
            .formatted(
                open.size(),
                patience.toSeconds(),
                open.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                move
                    ? "no other node can run them, or on-cut-off lets them continue on this one: wait with --wait, or cancel them"
                    : "use --move, or a longer --timeout"));
  }
}
