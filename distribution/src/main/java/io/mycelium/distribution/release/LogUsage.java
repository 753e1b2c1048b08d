package io.mycelium.distribution.release;

import io.mycelium.distribution.PersistentMap;
import io.mycelium.distribution.release.LogState.Told;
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

  /**
   * The most bytes of the withdrawals and bounds of one key: some 1,000. With its publications they
   * leave room for those of others, and alone for the withdrawals of others.
   */
  static final long MAX_OTHER_BYTES = ReleaseLog.RESERVED_BYTES / 2;

  LogUsage plus(Told told) {
    long length = told.signed().length();
    return switch (told.statement()) {
      case ReleaseStatement.Publish _ ->
          new LogUsage(bytes + length, plus(published, told.signers(), length), other);
      case ReleaseStatement.Yank _, ReleaseStatement.Revoke _, ReleaseStatement.Bound _ ->
          new LogUsage(bytes + length, published, plus(other, told.signers(), length));
      // Only the root signs these statements, and it has no quota.
      case ReleaseStatement.Delegate _,
          ReleaseStatement.AppointWitnesses _,
          ReleaseStatement.Rotate _,
          ReleaseStatement.RevokeKey _,
          ReleaseStatement.RevokeNode _ ->
          new LogUsage(bytes + length, published, other);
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
  Optional<String> excess(Told last, KeyGroup root, long maxBytes) {
    if (root.isSatisfiedBy(last.signers())) {
      return over("the log", bytes, maxBytes);
    }
    if (!(last.statement() instanceof ReleaseStatement.Publish)) {
      return over(
              "the log, excluding the space reserved for the root,",
              bytes,
              maxBytes - ReleaseLog.RESERVED_BYTES)
          .or(() -> over("the withdrawals and bounds of key ", other, last, MAX_OTHER_BYTES));
    }
    return over(
            "the log, excluding the space reserved for withdrawals,", bytes, publishable(maxBytes))
        .or(() -> over("the publications of key ", published, last, publishableByKey(maxBytes)));
  }

  /** The size up to which a log takes publications. */
  static long publishable(long maxBytes) {
    return maxBytes - 2 * ReleaseLog.RESERVED_BYTES;
  }

  /** The most bytes of the publications of one key. */
  static long publishableByKey(long maxBytes) {
    return publishable(maxBytes) / 2;
  }

  private static Optional<String> over(
      String what, PersistentMap<KeyId, Long> shares, Told last, long max) {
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
