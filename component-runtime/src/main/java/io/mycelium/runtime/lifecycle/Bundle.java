package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;

/**
 * The state of one bundle of an instance on its node.
 *
 * @param version the version of the release
 * @param root the root digest of the content
 * @param phase the lifecycle phase
 * @param detail the human-readable evidence of the phase
 * @param failures the number of consecutive failures
 * @param retryAtEpochMs the earliest time of the next try
 * @param yanked whether the release may not be used any more
 * @param lasting whether the last failure is permanent, so that waiting will not help
 */
public record Bundle(
    Version version,
    Digest root,
    Phase phase,
    String detail,
    int failures,
    long retryAtEpochMs,
    boolean yanked,
    boolean lasting) {

  /** The lifecycle of a bundle on a node; an unknown bundle has no phase. */
  public enum Phase {
    /** The node is looking for sources. */
    DISCOVERING,
    /** Chunks are arriving, and each is verified before it is written. */
    DOWNLOADING,
    /** Signatures, log and policy are checked. */
    VERIFYING,
    /** The bundle is complete on disk. */
    CACHED,
    /** The bundle's files are deleted. */
    REMOVED,
    /** The fetch failed and may be retried later. */
    FAILED,
    /** The bundle differs from the published one, or its release is revoked. */
    QUARANTINED;

    /** Whether the bundle is being fetched or verified. */
    public boolean isUnderWay() {
      return this == DISCOVERING || this == DOWNLOADING || this == VERIFYING;
    }

    /** Whether the bundle is neither on disk nor being fetched. */
    public boolean isAbsent() {
      return this == REMOVED || this == FAILED;
    }
  }

  static Bundle found(Version version, Digest root, Phase phase, String detail) {
    return new Bundle(version, root, phase, detail, 0, 0, false, false);
  }

  Bundle at(Phase next, String because) {
    return new Bundle(version, root, next, because, failures, retryAtEpochMs, yanked, lasting);
  }

  Bundle rootedIn(Digest newRoot) {
    return new Bundle(version, newRoot, phase, detail, failures, retryAtEpochMs, yanked, lasting);
  }

  Bundle failed(Phase next, String because, long retryAt, boolean forGood) {
    return new Bundle(version, root, next, because, failures + 1, retryAt, yanked, forGood);
  }

  /** Marks the bundle of a slot as cached; the agent does not report one that it already had. */
  Bundle used() {
    return phase.isUnderWay() ? at(Phase.CACHED, "found on disk") : this;
  }

  Bundle recovered() {
    return new Bundle(version, root, phase, detail, 0, 0, yanked, false);
  }

  Bundle withdrawn() {
    return new Bundle(version, root, phase, detail, failures, retryAtEpochMs, true, lasting);
  }

  Bundle allowed() {
    return new Bundle(version, root, phase, detail, failures, retryAtEpochMs, false, lasting);
  }
}
