package io.mycelium.storage.csi;

import io.mycelium.api.NodeId;
import io.mycelium.storage.csi.Csi.Topology;
import io.mycelium.storage.csi.Csi.TopologyRequirement;
import io.mycelium.storage.volume.Volume;
import java.util.List;
import java.util.stream.Stream;

/** Translates between nodes and topology segments. */
final class Topologies {
  /** Its value is the short form of a node's id, because a label has at most 63 characters. */
  private static final String NODE = MyceliumCSIDriver.NAME + "/node";

  private static final String PRESENT = MyceliumCSIDriver.NAME + "/present";

  private Topologies() {}

  static Topology of(NodeId node) {
    return Topology.newBuilder()
        .putSegments(NODE, node.shortForm())
        .putSegments(PRESENT, "true")
        .build();
  }

  /** A replicated volume can be used wherever the driver runs, any other only on its node. */
  static Topology of(Volume volume) {
    return volume.replicas() > 1
        ? Topology.newBuilder().putSegments(PRESENT, "true").build()
        : of(new NodeId(volume.nodes().getFirst()));
  }

  static boolean contains(Topology topology, NodeId node) {
    return of(node).getSegmentsMap().entrySet().containsAll(topology.getSegmentsMap().entrySet());
  }

  static boolean allows(TopologyRequirement requirement, NodeId node) {
    return requirement.getRequisiteCount() == 0
        || requirement.getRequisiteList().stream().anyMatch(it -> contains(it, node));
  }

  /** The nodes that a requirement allows, the preferred ones first. */
  static List<NodeId> candidates(TopologyRequirement requirement, List<NodeId> nodes) {
    Stream<NodeId> preferred =
        requirement.getPreferredList().stream()
            .flatMap(topology -> nodes.stream().filter(node -> contains(topology, node)));
    return Stream.concat(preferred, nodes.stream())
        .distinct()
        .filter(node -> allows(requirement, node))
        .toList();
  }
}
