package io.mycelium.node.cli.fleet;

import io.mycelium.node.cli.client.ApiClient;
import io.mycelium.node.cli.client.Names;
import io.mycelium.node.cli.client.SecondsConverter;
import io.mycelium.node.cli.vm.MachineDrain;
import io.mycelium.node.operator.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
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
              + " that no other node can run stays. Virtual machines migrate.")
  private boolean move;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "The timeout of --wait and of each migration in seconds (default: ${DEFAULT-VALUE}).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  /** Machines leave first, since the drain stops the resident that serves their volumes. */
  void prepare(String node, MachineDrain machines) throws InterruptedException {
    if (move) {
      var _ = machines.migrateOff(node, limit);
    }
  }

  /** Returns when the node is empty, or at once if that was not asked for. */
  void empty(ApiClient client, String node, MachineDrain machines, Consumer<String> progress)
      throws InterruptedException {
    if (!wait && !move) {
      return;
    }
    Set<String> staying = move ? machines.migrateOff(node, limit) : Set.of();
    Duration patience = wait ? limit : MOVE_PATIENCE;
    long end = System.nanoTime() + patience.toNanos();
    int shown = 0;
    for (List<String> open = open(client, node); !open.isEmpty(); open = open(client, node)) {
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
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /** In the order in which a task passes the states, so that none is missed between two lists. */
  private static List<String> open(ApiClient client, String node) {
    return Stream.of("placed", "running", "cancelling")
        .map(state -> client.get("/v1/tasks?node=%s&state=%s".formatted(node, state)))
        .flatMap(list -> list.path("items").valueStream())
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
