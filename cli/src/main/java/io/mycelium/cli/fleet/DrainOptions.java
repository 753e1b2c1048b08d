package io.mycelium.cli.fleet;

import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.task.NodeData;
import io.mycelium.cli.vm.MachineDrain;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.Polling;
import io.mycelium.fleet.operator.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What {@code node drain} does about the tasks that are on the node. */
final class DrainOptions {
  private static final Duration POLL = Duration.ofMillis(300);

  /** Placement hears of a drain by gossip, so a task is asked to move for this long. */
  private static final Duration MOVE_PATIENCE = Duration.ofSeconds(10);

  private static final int MAX_NAMED = 5;

  @Option(names = "--wait", description = "Waits until the node has no tasks left.")
  private boolean wait;

  @Option(
      names = "--move",
      description =
          "Restarts the node's tasks on other nodes; the interrupted attempts do not count. A task"
              + " that no other node can run stays. Virtual machines migrate, and data whose last copy is on the node moves.")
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

  /** Machines leave first, since a drain stops the resident of storage-management 0.1.0. */
  void prepare(String node, MachineDrain machines, NodeData data) throws InterruptedException {
    if (move) {
      var _ = machines.migrateOff(node, limit);
    } else if (wait && !force) {
      data.requireNoLastCopy("drains the node all the same");
    }
  }

  /** Returns when the node is empty, or at once if that was not asked for. */
  void empty(
      ApiClient client,
      String node,
      MachineDrain machines,
      NodeData data,
      Consumer<String> progress)
      throws InterruptedException {
    if (!move) {
      data.tell(NodeData.Step.DRAIN);
      if (wait) {
        awaitTasks(client, node, Set.of(), data, progress);
      }
      return;
    }
    // The step that moves reports what is left.
    var _ = data.run(NodeData.Step.DRAIN, NodeData.STEP_LIMIT);
    Set<String> staying = machines.migrateOff(node, limit);
    Optional<String> left = data.run(NodeData.Step.MOVE, limit);
    try {
      awaitTasks(client, node, staying, data, progress);
    } catch (RefusedException e) {
      left.ifPresent(data::note);
      throw e;
    }
    if (left.isPresent() && !force) {
      throw new RefusedException(
          "the node is drained, but %s. --force accepts that".formatted(left.get()));
    }
    left.ifPresent(data::note);
  }

  private void awaitTasks(
      ApiClient client,
      String node,
      Set<String> staying,
      NodeData data,
      Consumer<String> progress) {
    Duration patience = wait ? limit : MOVE_PATIENCE;
    long end = System.nanoTime() + patience.toNanos();
    int shown = 0;
    for (List<String> open = open(client, node, data);
        !open.isEmpty();
        open = open(client, node, data)) {
      if (System.nanoTime() - end > 0) {
        throw notEmpty(open, patience);
      }
      if (open.size() != shown) {
        shown = open.size();
        progress.accept("%s %d tasks".formatted(move ? "moving" : "waiting for", shown));
      }
      for (String task : move ? open : List.<String>of()) {
        if (!staying.contains(task)) {
          client.postIdempotent(
              "/v1/nodes/%s/move/%s".formatted(node, Names.part(task)), new byte[0]);
        }
      }
      Polling.pause(POLL);
    }
  }

  /** In the order in which a task passes the states, so that none is missed between two lists. */
  private static List<String> open(ApiClient client, String node, NodeData data) {
    return Stream.of("placed", "running", "cancelling")
        .map(state -> client.get("/v1/tasks?node=%s&state=%s".formatted(node, state)))
        .flatMap(list -> list.path("items").valueStream())
        .filter(task -> !data.isServedBy(task))
        .map(task -> task.path("name").asText())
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
                    ? "no other node can run them: wait with --wait, or cancel them"
                    : "use --move, or a longer --timeout"));
  }
}
