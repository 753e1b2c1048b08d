package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.util.Optional;

/**
 * Tells which other nodes of the fleet have a bundle. Must answer from memory, since it is called
 * under a lock.
 */
@FunctionalInterface
public interface Copies {
  /**
   * The other nodes that have all of a bundle.
   *
   * @param elsewhere their number
   * @param before how many of them precede this node in the order of holders that must keep the
   *     bundle. All nodes that know the same holders derive the same order, so they don't all
   *     delete the last copies at once
   */
  record Holders(int elsewhere, int before) {
    /** More than any minimum, for a bundle that may no longer be used and needs no copy. */
    public static final Holders ENOUGH = new Holders(Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** Refuses counts that contradict each other. */
    public Holders {
      if (before < 0 || before > elsewhere) {
        throw new IllegalArgumentException(
            "%d of %d other holders come before this node".formatted(before, elsewhere));
      }
    }
  }

  /** The other holders of a bundle; empty if they are unknown, in which case the bundle is kept. */
  Optional<Holders> of(Digest root);
}
