package io.mycelium.actors.agent.file;

import io.mycelium.actors.agent.peer.CopyPlacement;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The nodes that can hold files, as one of them sees them, and where the copies belong.
 *
 * @param reachable the members that can be reached, this node included
 * @param members how many members there are, reachable or not
 */
public record FileNodes(NodeId self, Map<NodeId, Node> reachable, int members) {
  /** How many nodes keep each file. */
  static final int COPIES = 2;

  /** Facts from a node's card. A new incarnation means a restart, perhaps without the disk. */
  public record Node(String zone, String host, boolean drained, long incarnation) {}

  /** Copies the map. */
  public FileNodes {
    reachable = Map.copyOf(reachable);
  }

  /** The reachable nodes without this one, in the order of their ids. */
  List<NodeId> others() {
    return reachable.keySet().stream().filter(node -> !node.equals(self)).sorted().toList();
  }

  /** The view in which only this node and the accepted ones can be reached. */
  FileNodes among(Predicate<NodeId> accepted) {
    Map<NodeId, Node> kept = new HashMap<>(reachable);
    kept.keySet().removeIf(node -> !node.equals(self) && !accepted.test(node));
    return new FileNodes(self, kept, members);
  }

  /** Whether a reachable node is in the zone of this one. */
  boolean isInOwnZone(NodeId node) {
    Node own = reachable.get(self);
    Node other = reachable.get(node);
    return own != null && other != null && own.zone().equals(other.zone());
  }

  /** Whether these nodes are as many as the fleet allows. */
  boolean suffice(Set<NodeId> holders) {
    return holders.size() >= Math.min(COPIES, members);
  }

  /**
   * The nodes that should take a further copy, best first; none if the holders are enough. Copies
   * belong in two zones, else on two machines, else on two nodes.
   */
  List<NodeId> takers(Digest digest, Set<NodeId> holders) {
    Map<NodeId, String> domains = domains();
    Set<String> covered =
        holders.stream().map(node -> domains.getOrDefault(node, "")).collect(Collectors.toSet());
    if (covered.size() >= COPIES) {
      return List.of();
    }
    Predicate<NodeId> beside = node -> covered.contains(domains.get(node));
    return ranked(digest, reachable.keySet()).stream()
        .filter(node -> !holders.contains(node) && (holders.size() < COPIES || !beside.test(node)))
        .sorted(
            Comparator.comparing(beside::test)
                .thenComparing(node -> Objects.requireNonNull(reachable.get(node)).drained()))
        .toList();
  }

  /**
   * Whether this node may delete its copy to make room. INVARIANT: the holder with the first rank
   * is first in every view, so nodes that delete at the same time never delete all copies.
   */
  boolean isSurplus(Digest digest, Set<NodeId> holders) {
    return ranked(digest, holders).indexOf(self) >= COPIES;
  }

  private List<NodeId> ranked(Digest digest, Set<NodeId> nodes) {
    Map<NodeId, String> domains = domains();
    return CopyPlacement.keepers(
        digest,
        nodes.stream()
            .map(node -> new CopyPlacement.Place(node, domains.getOrDefault(node, "")))
            .toList());
  }

  /** For each node, a name that it shares with the nodes that may fail with it. */
  private Map<NodeId, String> domains() {
    boolean zones = reachable.values().stream().map(Node::zone).distinct().count() > 1;
    return reachable.entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey,
                each -> zones ? each.getValue().zone() : each.getValue().host()));
  }
}
