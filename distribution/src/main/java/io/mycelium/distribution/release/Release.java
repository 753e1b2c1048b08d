package io.mycelium.distribution.release;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.NamePattern;
import java.util.Optional;

/**
 * A release of a component, as recorded in the release log.
 *
 * @param index the log index of its publication
 * @param verified its manifest
 * @param withdrawn the yank or revocation, if any
 * @param barredBy the directors' version bound that excludes this release, if any
 */
public record Release(
    long index,
    VerifiedManifest verified,
    Optional<Withdrawn> withdrawn,
    Optional<Bound> barredBy) {
  /** A newly published release, neither withdrawn nor barred. */
  static Release published(long index, VerifiedManifest verified) {
    return new Release(index, verified, Optional.empty(), Optional.empty());
  }

  /** Whether a new use may begin: the release is neither withdrawn nor barred by the directors. */
  public boolean isUsable() {
    return withdrawn.isEmpty() && barredBy.isEmpty();
  }

  /** Whether the release is revoked, so that running uses must end too. */
  public boolean isRevoked() {
    return withdrawn.filter(Withdrawn::revoked).isPresent();
  }

  /** A readable reason why no new use may begin; empty if the release is usable. */
  public Optional<String> whyUnusable() {
    return withdrawn.map(Withdrawn::toString).or(() -> barredBy.map(Bound::toString));
  }

  Release with(Withdrawn withdrawal) {
    return new Release(index, verified, Optional.of(withdrawal), barredBy);
  }

  Release within(Optional<Bound> barrier) {
    return new Release(index, verified, withdrawn, barrier);
  }

  /**
   * The withdrawal of a release.
   *
   * @param index the log index of the withdrawal
   * @param revoked true if running uses must end at once; false for a yank, which prevents new uses
   *     and gives running ones some time to end
   * @param reason one line of readable text
   */
  public record Withdrawn(long index, boolean revoked, String reason) {
    @Override
    public String toString() {
      return "%s at index %d (%s)".formatted(revoked ? "revoked" : "yanked", index, reason);
    }
  }

  /**
   * The directors' limit on the versions that the fleet runs, regardless of the publisher.
   *
   * @param index the log index of the directors' statement
   * @param pattern the components that the bound applies to
   * @param range the allowed versions
   */
  public record Bound(long index, NamePattern pattern, VersionRange range) {
    /** Whether a version is within the range. Only version order counts, also for pre-releases. */
    boolean allows(Version version) {
      Version lower = range.lower();
      Version upper = range.upper();
      return (lower == null || version.compareTo(lower) >= 0)
          && (upper == null || version.compareTo(upper) < (range.upperIncluded() ? 1 : 0));
    }

    @Override
    public String toString() {
      return "the directors allow %s of %s (entry %d)".formatted(range, pattern, index);
    }
  }
}
