package io.mycelium.runtime.lifecycle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.release.Publication;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The release log as this node has verified it; answers from memory. */
public interface Releases {
  /** The highest version in the range that is not yanked; a yanked one if there is no other. */
  Optional<Release> newest(ComponentId component, VersionRange range);

  /** One version. */
  Optional<Release> exactly(ComponentId component, Version version);

  /** The index of the last entry that this node knows. */
  long lastIndex();

  /** Whether this node has read the log to its end since its start. */
  default boolean hasCaughtUp() {
    return true;
  }

  /** Whether the component keeps data on nodes, or is needed by one that does. */
  default boolean servesData(ComponentId component) {
    return false;
  }

  /** Whether a release is a program, and no Java or WebAssembly component. */
  default boolean isProgram(ComponentId component, Version version) {
    return false;
  }

  /**
   * Chooses the release for a new lease; without update rules, the newest in the range.
   *
   * @param held the versions that are on the node already
   */
  default Choice choose(ComponentId component, VersionRange range, Set<Version> held) {
    Optional<Release> found = newest(component, range);
    if (found.isEmpty()) {
      return new Choice.None(
          "no release of %s is in %s; the release log is known up to entry %d"
              .formatted(component, range, lastIndex()),
          true);
    }
    return found.get().yanked()
        ? new Choice.None(
            "%s %s is %s and nothing else is in %s"
                .formatted(component, found.get().version(), found.get().withdrawal(), range),
            false)
        : new Choice.Take(found.get(), "the newest", false);
  }

  /**
   * Whether the component's update rules are still being fetched.
   *
   * @param known called on another thread when the wait is over
   */
  default boolean awaits(ComponentId component, Runnable known) {
    return false;
  }

  /**
   * Reports that a version has worked or failed on this node, for any rollout that is trying it.
   *
   * @param holder the attempt that used the version; null for none
   * @param detail a human-readable explanation
   */
  default void observed(
      ComponentId component,
      Version version,
      boolean passed,
      @Nullable LeaseHolder holder,
      String detail) {}

  /** The release chosen for a new lease, or the reason why there is none. */
  sealed interface Choice {
    /**
     * The chosen release.
     *
     * @param because the human-readable reason
     * @param only whether a pin allows no other release, so that the one in use can't defer it
     */
    record Take(Release release, String because, boolean only) implements Choice {}

    /**
     * No release can be used.
     *
     * @param reason the human-readable reason
     * @param retryable whether a later choice may succeed
     */
    record None(String reason, boolean retryable) implements Choice {}
  }

  /**
   * A release.
   *
   * @param root the root digest of its content
   * @param envelope the digest of its signed manifest
   * @param logIndex its index in the release log
   * @param yanked whether no new use of it may begin
   * @param revoked whether its running slots must end at once; a revoked release is yanked too
   * @param foreign why this node can keep the bundle but not run it; empty if it can run it
   */
  record Release(
      ComponentId component,
      Version version,
      Digest root,
      Digest envelope,
      long logIndex,
      boolean yanked,
      boolean revoked,
      String foreign) {
    /** A release in the log, with its bundle for this platform if it has one. */
    public static Release of(io.mycelium.distribution.release.Release all) {
      var release = all.bundleFor(Platform.HERE).orElse(all);
      Publication published = release.publication();
      return new Release(
          published.component(),
          published.versionOn(Platform.HERE),
          published.root(),
          published.envelopeDigest(),
          release.index(),
          !release.isUsable(),
          release.isRevoked(),
          published.traits().runsOn(Platform.HERE)
              ? ""
              : Platform.mismatch(
                  published.component() + " " + published.version(),
                  all.platforms(),
                  Platform.HERE));
    }

    /** The word for a release that is not usable. */
    public String withdrawal() {
      return revoked ? "revoked" : "yanked";
    }

    /** A release that this node can run. */
    public Release(
        ComponentId component,
        Version version,
        Digest root,
        Digest envelope,
        long logIndex,
        boolean yanked,
        boolean revoked) {
      this(component, version, root, envelope, logIndex, yanked, revoked, "");
    }
  }
}
