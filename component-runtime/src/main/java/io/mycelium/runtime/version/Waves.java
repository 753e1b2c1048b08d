package io.mycelium.runtime.version;

import io.mycelium.api.NodeId;
import java.util.List;

/**
 * The groups of nodes that may take a version after the canaries and before the rest of the fleet.
 *
 * @param begun how many of the groups may take it by now
 */
public record Waves(List<List<NodeId>> groups, int begun) {
  /** The most nodes of all groups together. */
  public static final int MAX_NODES = 256;

  /** The fleet follows the canaries at once. */
  public static final Waves NONE = new Waves(List.of(), 0);

  /** Refuses an empty group and too many nodes. */
  public Waves {
    groups = groups.stream().map(List::copyOf).toList();
    int nodes = groups.stream().mapToInt(List::size).sum();
    if (nodes > MAX_NODES || groups.contains(List.of())) {
      throw new IllegalArgumentException(
          "the waves have %d nodes; each needs one, and all together may have %d"
              .formatted(nodes, MAX_NODES));
    }
  }

  List<NodeId> admitted() {
    return groups.stream().limit(begun).flatMap(List::stream).toList();
  }

  boolean hasNext() {
    return begun < groups.size();
  }

  public Waves next() {
    return new Waves(groups, begun + 1);
  }
}
