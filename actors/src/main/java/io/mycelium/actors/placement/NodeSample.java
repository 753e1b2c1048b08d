package io.mycelium.actors.placement;

import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The few nodes of a large fleet that {@link Placement} scores first; a pure function. */
final class NodeSample {
  /** Up to this many nodes, all are scored. */
  static final int MAX_UNSAMPLED = 128;

  /** The most nodes of a sample. */
  static final int SIZE = 32;

  private NodeSample() {}

  /**
   * The nodes that need a verdict: all, but in a large fleet only the one that a task is bound to.
   * If that node is unknown, one other node is checked, since all would give the same refusal.
   */
  static List<NodeFacts> candidates(NetworkTask body, List<NodeFacts> nodes) {
    NodeId bound = body.work().requirements().node();
    return bound == null || nodes.size() <= MAX_UNSAMPLED
        ? nodes
        : List.of(
            nodes.stream()
                .filter(node -> node.node().equals(bound))
                .findFirst()
                .orElse(nodes.getFirst()));
  }

  /**
   * The sample for a task; empty if all nodes are to be scored. Half of it is the same for all
   * tasks of a component, so that they find the nodes that have its bundle. The other half follows
   * from the task's id, and spreads a burst.
   */
  static List<NodeFacts> of(TaskId task, NetworkTask body, List<NodeFacts> nodes) {
    if (nodes.size() <= MAX_UNSAMPLED || Placement.weighsInputs(body.work())) {
      return List.of();
    }
    return Stream.of(body.loads().getFirst().component().value(), task.value())
        .flatMapToInt(name -> window(name, nodes.size()))
        .distinct()
        .mapToObj(nodes::get)
        .toList();
  }

  /** Nodes are sorted by their ids, which are hashes, so neighbours are as good as random ones. */
  private static IntStream window(String name, int nodes) {
    int hash = ByteBuffer.wrap(Digest.of(name.getBytes(StandardCharsets.UTF_8)).bytes()).getInt();
    // A fraction of the list moves little when nodes come and go, unlike a remainder.
    int first = (int) ((Integer.toUnsignedLong(hash) * nodes) >>> Integer.SIZE);
    return IntStream.range(first, first + SIZE / 2).map(index -> index % nodes);
  }
}
