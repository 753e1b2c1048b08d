package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.trust.NamePattern;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A release of a component, as recorded in the release log.
 *
 * @param entry its publication
 * @param withdrawn the yank or revocation, if any
 * @param barredBy the directors' version bound that excludes this release, if any
 * @param others the bundles that were added for further platforms; they share the state of this one
 */
public record Release(
    LogEntry entry, Optional<Withdrawn> withdrawn, Optional<Bound> barredBy, List<Release> others) {
  /** Copies the list. */
  public Release {
    others = List.copyOf(others);
  }

  /** A newly published release, neither withdrawn nor barred. */
  static Release published(LogEntry entry) {
    return new Release(entry, Optional.empty(), Optional.empty(), List.of());
  }

  /** The log index of its publication. */
  public long index() {
    return entry.index();
  }

  /** The facts of its first bundle that are in memory. */
  public Publication publication() {
    return entry.publication().orElseThrow();
  }

  /** The name of its component. */
  public ComponentId component() {
    return publication().component();
  }

  /** Its version. */
  public Version version() {
    return publication().version();
  }

  /** The traits of its first bundle. */
  public Traits traits() {
    return publication().traits();
  }

  /**
   * The manifest of its first bundle. It may have to be read or fetched, as {@link LogEntry} says,
   * so a search through releases uses {@link #publication}.
   */
  public VerifiedManifest verified() {
    return RecentManifests.of(entry);
  }

  /** The release once for each of its bundles, in the order of the log. */
  public Stream<Release> bundles() {
    return others.isEmpty()
        ? Stream.of(this)
        : Stream.concat(Stream.of(this), others.stream())
            .map(each -> new Release(each.entry, withdrawn, barredBy, List.of()));
  }

  /** The bundle that runs on a platform. */
  public Optional<Release> bundleFor(String platform) {
    return bundles().filter(each -> each.traits().runsOn(platform)).findFirst();
  }

  /** The platforms of its bundles. */
  public List<String> platforms() {
    return bundles().map(each -> Platform.canonical(each.traits().platform())).toList();
  }

  /** The declaration of its first bundle, from the {@link #verified} manifest. */
  public Declaration declaration() {
    return verified().manifest().declaration();
  }

  Release plus(Release bundle) {
    return new Release(
        entry, withdrawn, barredBy, Stream.concat(others.stream(), Stream.of(bundle)).toList());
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
    return new Release(entry, Optional.of(withdrawal), barredBy, others);
  }

  Release within(Optional<Bound> barrier) {
    return new Release(entry, withdrawn, barrier, others);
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
