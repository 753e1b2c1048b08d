package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import java.util.Objects;

/**
 * The state of one slot, which is one load of one release.
 *
 * @param version the version of the release
 * @param generation the number of the load; never reused
 * @param root the root digest of the content
 * @param logIndex the index of the release in the release log
 * @param phase the lifecycle phase
 * @param detail the human-readable evidence of the phase
 * @param memoryBytes the memory that the slot used when it was loaded
 * @param isolation the isolation tier
 * @param isolationReason why the slot has that tier; empty for a layer
 */
public record Slot(
    Version version,
    long generation,
    Digest root,
    long logIndex,
    Phase phase,
    String detail,
    long memoryBytes,
    Isolation isolation,
    String isolationReason) {
  /** A node of an earlier build omits the isolation, because it has only layers. */
  public Slot {
    isolation = Objects.requireNonNullElse(isolation, Isolation.LAYER);
    isolationReason = Objects.requireNonNullElse(isolationReason, "");
  }

  /** The lifecycle of a slot. */
  public enum Phase {
    /** The node agent is fetching and loading the slot; requests wait for it. */
    LOADING,
    /** The slot is loaded and may be leased; without a lease it is idle. */
    ACTIVE,
    /** The slot serves its existing leases and grants no new ones. */
    DRAINING,
    /** The slot has no leases; the node agent is stopping and unloading it. */
    UNLOADING,
    /** The unload is verified, or the slot never became active. */
    UNLOADED,
    /** Part of the slot stays in memory until the process ends. */
    LEAKED;

    /** Whether the slot has ended. */
    public boolean isFinal() {
      return this == UNLOADED || this == LEAKED;
    }
  }

  /** Whether the slot can run tasks. */
  public boolean works() {
    return phase == Phase.ACTIVE || phase == Phase.DRAINING;
  }

  Slot at(Phase next, String because) {
    return new Slot(
        version,
        generation,
        root,
        logIndex,
        next,
        because,
        memoryBytes,
        isolation,
        isolationReason);
  }

  Slot active(long memory) {
    return new Slot(
        version, generation, root, logIndex, Phase.ACTIVE, "", memory, isolation, isolationReason);
  }

  Slot isolated(Isolation by, String because) {
    return new Slot(version, generation, root, logIndex, phase, detail, memoryBytes, by, because);
  }
}
