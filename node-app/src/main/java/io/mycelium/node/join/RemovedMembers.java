package io.mycelium.node.join;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.api.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Frees what revoked members hold: their ports, and their places in the list of nodes. */
final class RemovedMembers {
  /** How many of the latest stay listed as removed, until other nodes take their names. */
  static final int MAX_LISTED = 8;

  /**
   * The parts of the member that the sweep needs. Calls block.
   *
   * @param revoked the revoked nodes, the latest last
   * @param named the ids of the nodes that have a name
   * @param releasePorts releases all reserved ports of a node
   */
  record Ports(
      Supplier<List<NodeId>> revoked,
      Supplier<List<FleetReply.NodeLine>> nodes,
      Supplier<Set<String>> named,
      Consumer<NodeId> releasePorts,
      Consumer<NodeId> forget) {}

  private final Ports ports;

  /** The listed nodes whose ports this process has released. */
  private final Set<NodeId> released = new HashSet<>();

  RemovedMembers(Ports ports) {
    this.ports = ports;
  }

  /** One member calls this periodically. */
  synchronized void sweep() {
    List<NodeId> revoked = ports.revoked().get();
    if (revoked.isEmpty()) {
      return;
    }
    Set<NodeId> mourned =
        ports.nodes().get().stream()
            .filter(line -> line.standing() == FleetState.Standing.MOURNED)
            .filter(line -> !line.worker() || line.term() > 0)
            .map(FleetReply.NodeLine::node)
            .collect(Collectors.toSet());
    List<NodeId> ended = revoked.stream().filter(mourned::contains).toList();
    Set<String> named = ports.named().get();
    List<NodeId> shown =
        ended.reversed().stream()
            .filter(node -> named.contains(node.value()))
            .limit(MAX_LISTED)
            .toList();
    released.retainAll(mourned);
    List<NodeId> due =
        ended.stream().filter(node -> !released.contains(node) || !shown.contains(node)).toList();

    for (NodeId node : due) {
      // INVARIANT: a node is forgotten only after its ports, since nothing looks for it later.
      ports.releasePorts().accept(node);
      released.add(node);
      if (!shown.contains(node)) {
        ports.forget().accept(node);
      }
    }
  }
}
