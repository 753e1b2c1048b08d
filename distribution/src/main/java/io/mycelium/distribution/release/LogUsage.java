package io.mycelium.distribution.release;

import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;

/**
 * The space used in a log, and its quotas. A log is never shortened, so a key that filled it could
 * block all later statements. Publications leave room for withdrawals and bounds, and all of these
 * leave room for the root; no key takes more than its share of either. Immutable.
 *
 * @param bytes of all statements
 * @param published of the publications that each key has signed
 * @param other of the withdrawals and bounds that each key has signed
 */
record LogUsage(
    long bytes, PersistentMap<KeyId, Long> published, PersistentMap<KeyId, Long> other) {
  static final LogUsage NOTHING = new LogUsage(0, PersistentMap.empty(), PersistentMap.empty());

  LogUsage plus(LogEntry entry) {
    long cost = entry.measure().cost;
    return switch (LogQuota.Kind.of(entry)) {
      case PUBLICATIONS ->
          new LogUsage(bytes + cost, plus(published, entry.signers(), cost), other);
      case WITHDRAWALS -> new LogUsage(bytes + cost, published, plus(other, entry.signers(), cost));
      case LOG -> new LogUsage(bytes + cost, published, other);
    };
  }

  private static PersistentMap<KeyId, Long> plus(
      PersistentMap<KeyId, Long> shares, Collection<KeyId> signers, long length) {
    PersistentMap<KeyId, Long> more = shares;
    for (KeyId key : signers) {
      more = more.with(key, of(key, shares) + length);
    }
    return more;
  }

  private static long of(KeyId key, PersistentMap<KeyId, Long> shares) {
    return Objects.requireNonNullElse(shares.get(key), 0L);
  }

  /**
   * The quota that the last statement exceeds; empty if there was room for it.
   *
   * @param root the keys that may fill the log completely
   * @param maxBytes the size of a full log
   */
  Optional<String> excess(LogEntry last, KeyGroup root, long maxBytes) {
    if (root.isSatisfiedBy(last.signers())) {
      return over("the log", bytes, maxBytes);
    }
    if (last.publication().isEmpty()) {
      return over(
              "the log, excluding the space reserved for the root,",
              bytes,
              maxBytes - reserve(maxBytes))
          .or(
              () ->
                  over(
                      "the withdrawals and bounds of key ",
                      other,
                      last,
                      withdrawableByKey(maxBytes)));
    }
    return over(
            "the log, excluding the space reserved for withdrawals,", bytes, publishable(maxBytes))
        .or(() -> over("the publications of key ", published, last, publishableByKey(maxBytes)));
  }

  /** The size up to which a log takes publications. */
  static long publishable(long maxBytes) {
    return maxBytes - 2 * reserve(maxBytes);
  }

  /**
   * The size of each of two reserves: one that publications leave for withdrawals and bounds, and
   * one that all three leave for the root's statements.
   */
  static long reserve(long maxBytes) {
    return (8 << 20) + Math.max(0, maxBytes - (1L << 30)) / 8;
  }

  /**
   * The most bytes of the withdrawals and bounds of one key. With its publications they leave room
   * for those of others, and alone for the withdrawals of others.
   */
  static long withdrawableByKey(long maxBytes) {
    return reserve(maxBytes) / 2;
  }

  /** The most bytes of the publications of one key. */
  static long publishableByKey(long maxBytes) {
    return publishable(maxBytes) / 2;
  }

  private static Optional<String> over(
      String what, PersistentMap<KeyId, Long> shares, LogEntry last, long max) {
    return last.signers().stream()
        .flatMap(key -> over(what + key, of(key, shares), max).stream())
        .findFirst();
  }

  private static Optional<String> over(String what, long bytes, long max) {
    return bytes <= max
        ? Optional.empty()
        : Optional.of(
            "%s would have %d bytes with this statement; at most %d are allowed"
                .formatted(what, bytes, max));
  }
}
