package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Why a cache keeps bundles, and who hears when it does not. All are asked under the lock of the
 * cache: they answer from memory.
 *
 * @param rules what the operator wants to be kept
 * @param releases which releases have a content; none where the release log does not know it yet
 * @param loaded whether a slot in memory is made of a bundle, or will be
 * @param copies who else has a bundle
 * @param evicted hears of each bundle that had to go
 */
public record RetentionPorts(
    RetentionRules rules,
    Function<Digest, List<ContentRelease>> releases,
    Predicate<Digest> loaded,
    Copies copies,
    Consumer<Eviction> evicted) {
  /** The same without a release log: each bundle belongs to the release that it came with. */
  public RetentionPorts(
      RetentionRules rules, Predicate<Digest> loaded, Copies copies, Consumer<Eviction> evicted) {
    this(rules, root -> List.of(), loaded, copies, evicted);
  }

  /** Keeps all: of the fleet nothing is known, so each bundle may be the last copy. */
  public static RetentionPorts everything() {
    return new RetentionPorts(
        RetentionRules.DEFAULT, root -> false, root -> Optional.empty(), eviction -> {});
  }
}
