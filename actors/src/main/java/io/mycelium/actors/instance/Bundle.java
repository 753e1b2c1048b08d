package io.mycelium.actors.instance;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;

/**
 * One bundle of an instance, on its node.
 *
 * @param version its release
 * @param root of its content
 * @param phase how far it is
 * @param detail the evidence of the phase, for people
 * @param failures how often it failed in a row
 * @param retryAtEpochMs before which it is not tried again
 * @param yanked whether the release may not be used any more
 * @param lasting whether the last failure is one that waiting does not mend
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

  /** The life of a bundle on a node; no bundle is {@code Absent}. */
  public enum Phase {
    /** Who has it is being asked. */
    DISCOVERING,
    /** Bytes arrive, each chunk verified before it is written. */
    DOWNLOADING,
    /** Signatures, log and policy are checked. */
    VERIFYING,
    /** It is complete on disk. */
    CACHED,
    /** Its files are gone. */
    REMOVED,
    /** It could not be had and may be tried again later. */
    FAILED,
    /** It is not what was published. */
    QUARANTINED;

    /** Whether it is expected on disk. */
    boolean isUnderWay() {
      return this == DISCOVERING || this == DOWNLOADING || this == VERIFYING;
    }

    /** Whether nothing of it is on disk, or will be. */
    boolean isAbsent() {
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

  /** A slot was or is made of it, so it is on disk; that is not told when it was there already. */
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
