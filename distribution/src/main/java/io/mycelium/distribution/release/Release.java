package io.mycelium.distribution.release;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.NamePattern;
import java.util.Optional;

/**
 * A release of a component, as the log has it.
 *
 * @param index where it was published
 * @param verified its manifest
 * @param withdrawn where and why it was yanked or revoked, if it was
 * @param barredBy the bound of the directors that it is outside of, if it is
 */
public record Release(
    long index,
    VerifiedManifest verified,
    Optional<Withdrawn> withdrawn,
    Optional<Bound> barredBy) {
  /** A release that nobody has taken back. */
  static Release published(long index, VerifiedManifest verified) {
    return new Release(index, verified, Optional.empty(), Optional.empty());
  }

  /** Whether a new use may begin: its publisher stands by it, and the directors allow it. */
  public boolean isUsable() {
    return withdrawn.isEmpty() && barredBy.isEmpty();
  }

  /** Whether even what runs must end. */
  public boolean isRevoked() {
    return withdrawn.filter(Withdrawn::revoked).isPresent();
  }

  /** Why no new use may begin, for people; nothing if one may. */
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
   * @param index where it was withdrawn
   * @param revoked whether what runs must end at once; false if it was yanked, so that nothing new
   *     begins and what runs has some time to end
   * @param reason one line for people
   */
  public record Withdrawn(long index, boolean revoked, String reason) {
    @Override
    public String toString() {
      return "%s at index %d (%s)".formatted(revoked ? "revoked" : "yanked", index, reason);
    }
  }

  /**
   * Which versions the fleet runs of some components, whoever published them.
   *
   * @param index where the directors said it
   * @param pattern the components
   * @param range the versions
   */
  public record Bound(long index, NamePattern pattern, VersionRange range) {
    /**
     * Whether a version lies between floor and ceiling; of pre-releases, too, only the order
     * counts.
     */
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
