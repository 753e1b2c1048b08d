package io.mycelium.distribution.swarm;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Decides without a coordinator which node fetches a chunk into a zone: all nodes that know the
 * same others derive the same order. A few nodes, the bringers, share the chunks, so that a source
 * has few connections and each of them always has work. {@code
 * docs/reference/data-plane.md#who-fetches-which-chunk} says how the order is calculated.
 */
public final class SourceTurns {
  /** How many nodes of a zone share the chunks at first. */
  public static final int BRINGERS = 32;

  private static final SourceTurns ALONE = new SourceTurns(new byte[0], 0);
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final byte[] turns;
  private final int others;

  private SourceTurns(byte[] turns, int others) {
    this.turns = turns;
    this.others = others;
  }

  /** The turns of a node that knows of nobody else: always first. */
  public static SourceTurns alone() {
    return ALONE;
  }

  /** The nodes that share the chunks, of all in a zone that now want the bundle. */
  public static List<NodeId> bringers(Digest root, Collection<NodeId> wanting) {
    long bundle = first(root.bytes());
    record Ranked(NodeId node, long weight) {}
    return wanting.stream()
        .distinct()
        .map(node -> new Ranked(node, mix(bundle ^ first(node))))
        .sorted(Comparator.comparingLong(Ranked::weight).thenComparing(each -> each.node().value()))
        .limit(BRINGERS)
        .map(Ranked::node)
        .toList();
  }

  /** The turns of one node, which need not be among the bringers. */
  public static SourceTurns of(Digest root, List<NodeId> bringers, NodeId self, int chunks) {
    long bundle = first(root.bytes());
    long mine = bundle ^ first(self);
    if (!bringers.contains(self)) {
      // Spread the other nodes over later turns, so that they don't all fetch at once.
      return new SourceTurns(new byte[0], BRINGERS + (int) (mix(mine) & (BRINGERS - 1)));
    }
    long[] others =
        bringers.stream()
            .filter(node -> !node.equals(self))
            .mapToLong(node -> bundle ^ first(node))
            .toArray();
    if (others.length == 0) {
      return ALONE;
    }
    byte[] turns = new byte[chunks];
    for (int chunk = 0; chunk < chunks; chunk++) {
      long weight = weight(mine, chunk);
      for (long other : others) {
        turns[chunk] += (byte) (weight(other, chunk) < weight ? 1 : 0);
      }
    }
    return new SourceTurns(turns, 0);
  }

  /** Whether no other node is known to want the bundle. */
  boolean isAlone() {
    return turns.length == 0 && others == 0;
  }

  /** How many nodes come before this one for a chunk. */
  int of(int chunk) {
    return turns.length == 0 ? others : turns[chunk];
  }

  private static long weight(long node, int chunk) {
    return mix(node + (chunk + 1) * GOLDEN);
  }

  private static long first(NodeId node) {
    return Long.parseUnsignedLong(node.value(), 0, 16, 16);
  }

  private static long first(byte[] digest) {
    return ByteBuffer.wrap(digest).getLong();
  }

  /** The finalizer of SplitMix64. */
  static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
