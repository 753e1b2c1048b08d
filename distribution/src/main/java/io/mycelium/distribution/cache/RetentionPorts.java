package io.mycelium.distribution.cache;

import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The inputs of a cache's retention decisions, and its eviction listener. All are called under the
 * cache's lock, so they must answer from memory.
 *
 * @param rules the operator's retention rules
 * @param releases gives the releases with a content; none if the release log does not know it yet
 * @param loaded whether a slot uses a bundle, or is about to
 * @param copies the other holders of a bundle
 * @param evicted is notified of each eviction
 */
public record RetentionPorts(
    RetentionRules rules,
    Function<Digest, List<ContentRelease>> releases,
    Predicate<Digest> loaded,
    Copies copies,
    Consumer<Eviction> evicted) {
  /** Ports without a release log: each bundle belongs to the release in its envelope. */
  public RetentionPorts(
      RetentionRules rules, Predicate<Digest> loaded, Copies copies, Consumer<Eviction> evicted) {
    this(rules, root -> List.of(), loaded, copies, evicted);
  }

  /** Keeps every bundle: the other holders are unknown, so each may be the last copy. */
  public static RetentionPorts everything() {
    return new RetentionPorts(
        RetentionRules.DEFAULT, root -> false, root -> Optional.empty(), eviction -> {});
  }
}
