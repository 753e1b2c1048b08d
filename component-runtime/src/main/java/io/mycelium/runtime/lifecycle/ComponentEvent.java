package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.event.EventType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of an instance, which is one component on one node; each carries its evidence. */
public sealed interface ComponentEvent {

  /** The {@code NodeActor} has listed this instance; always the first event. */
  @EventType(name = "component.registered")
  record Registered(long incarnation) implements ComponentEvent {}

  /** The empty instance leaves the node's list to make room; its next use registers it again. */
  @EventType(name = "component.unregistered")
  record Unregistered() implements ComponentEvent {}

  /** The node has begun to look for sources of a bundle that it lacks. */
  @EventType(name = "component.discovery-started")
  record DiscoveryStarted(Version version, Digest root, long logIndex) implements ComponentEvent {}

  /**
   * A bundle is fetched ahead of its use. If it is already cached, its retention period starts
   * again.
   */
  @EventType(name = "component.preheat-started")
  record PreheatStarted(Version version, Digest root, long logIndex) implements ComponentEvent {}

  /** The download of a bundle has started. */
  @EventType(name = "component.download-started")
  record DownloadStarted(Version version, List<String> sources, long totalBytes)
      implements ComponentEvent {
    /** Copies the list. */
    public DownloadStarted {
      sources = List.copyOf(sources);
    }
  }

  /** The verification of a bundle has started. */
  @EventType(name = "component.verification-started")
  record VerificationStarted(Version version) implements ComponentEvent {}

  /** A bundle is on disk, authentic and allowed. */
  @EventType(name = "component.bundle-cached", version = 2)
  record BundleCached(Version version, BundleEvidence evidence) implements ComponentEvent {}

  /** The node's inventory has a bundle that the instance had not recorded. */
  @EventType(name = "component.bundle-found")
  record BundleFound(Version version, Digest root, long contentBytes) implements ComponentEvent {}

  /** The fetch of a preheated bundle has failed. */
  @EventType(name = "component.fetch-failed")
  record FetchFailed(Version version, String reason) implements ComponentEvent {}

  /** A bundle differs from the published one or is revoked; it is never loaded. */
  @EventType(name = "component.bundle-quarantined")
  record BundleQuarantined(Version version, String evidence) implements ComponentEvent {}

  /** A bundle's files will be deleted once its retention policy allows. */
  @EventType(name = "component.removal-scheduled")
  record RemovalScheduled(Version version, Digest root) implements ComponentEvent {}

  /** The removal of a bundle is postponed; {@code why} is human-readable. */
  @EventType(name = "component.bundle-kept")
  record BundleKept(Version version, Digest root, String why) implements ComponentEvent {}

  /** A bundle's files are deleted; {@code why} is human-readable. */
  @EventType(name = "component.bundle-removed", version = 2)
  record BundleRemoved(Version version, Digest root, long freedBytes, String why)
      implements ComponentEvent {}

  /** The release may not be used any more. */
  @EventType(name = "component.release-yanked")
  record ReleaseYanked(Version version, long logIndex) implements ComponentEvent {}

  /** The release may be used again, because the directors' bounds now allow it. */
  @EventType(name = "component.release-allowed")
  record ReleaseAllowed(Version version, long logIndex) implements ComponentEvent {}

  /** The load of a new slot has started. */
  @EventType(name = "component.load-started")
  record LoadStarted(Version version, long generation, Digest root, long logIndex)
      implements ComponentEvent {}

  /** A slot is loaded and can be leased. */
  @EventType(name = "component.slot-activated")
  record SlotActivated(long generation, long durationMs, long memoryBytes)
      implements ComponentEvent {}

  /**
   * A slot in use has deferred its replacement by a newer version.
   *
   * @param from the slot's version
   * @param to the version that was to replace it
   * @param untilEpochMs the time before which the slot is not replaced
   */
  @EventType(name = "component.update-deferred")
  record UpdateDeferred(
      Version from, long generation, Version to, long atEpochMs, long untilEpochMs)
      implements ComponentEvent {}

  /** A slot could not be loaded. */
  @EventType(name = "component.load-failed")
  record LoadFailed(
      Version version,
      long generation,
      LoadStage stage,
      String reason,
      boolean retryable,
      long retryAtEpochMs)
      implements ComponentEvent {}

  /** A slot grants no new leases. */
  @EventType(name = "component.drain-started")
  record DrainStarted(long generation, String reason) implements ComponentEvent {}

  /** A slot has no leases left and is being unloaded. */
  @EventType(name = "component.unload-started")
  record UnloadStarted(long generation, String reason) implements ComponentEvent {}

  /** Nothing of a slot is left in memory. */
  @EventType(name = "component.slot-unloaded")
  record SlotUnloaded(long generation, long durationMs, long freedBytes, int collections)
      implements ComponentEvent {}

  /** A slot is still referenced after its unload. */
  @EventType(name = "component.slot-leaked")
  record SlotLeaked(long generation, String path) implements ComponentEvent {}

  /** A slot was lost with the process that held it. */
  @EventType(name = "component.slot-lost")
  record SlotLost(long generation, String reason) implements ComponentEvent {}

  /** A slot gets a stronger isolation tier than a module layer, for this reason. */
  @EventType(name = "component.slot-isolated")
  record SlotIsolated(long generation, Isolation isolation, String why) implements ComponentEvent {}

  /** A slot in the node's JVM did not start in time. */
  @EventType(name = "component.slot-stalled")
  record SlotStalled(Version version, long generation, String evidence) implements ComponentEvent {}

  /** A slot terminated the node's JVM, and everything that ran in it. */
  @EventType(name = "component.slot-ended-node")
  record SlotEndedNode(Version version, long generation, String evidence)
      implements ComponentEvent {}

  /** A slot has run so long that earlier crashes of its release no longer count. */
  @EventType(name = "component.slot-proven")
  record SlotProven(Version version, long generation, long workedMs) implements ComponentEvent {}

  /** A slot's process has exited by itself; nothing of the slot remains. */
  @EventType(name = "component.slot-died")
  record SlotDied(Version version, long generation, String reason, long retryAtEpochMs)
      implements ComponentEvent {}

  /** From its next load on, this instance runs the release in a stronger isolation tier. */
  @EventType(name = "component.isolation-raised")
  record IsolationRaised(Version version, Isolation from, Isolation to, String evidence)
      implements ComponentEvent {}

  /** A task attempt may use a slot. */
  @EventType(name = "component.lease-granted")
  record LeaseGranted(Lease lease) implements ComponentEvent {}

  /** The holder has released a lease. */
  @EventType(name = "component.lease-released")
  record LeaseReleased(Lease lease) implements ComponentEvent {}

  /**
   * A lease that items and steps have shared is released.
   *
   * @param used the attempts that began and ended under it, which have no other event here
   */
  @EventType(name = "component.lease-shared")
  record SharedLeaseReleased(Lease lease, List<LeaseHolder> used) implements ComponentEvent {
    /** Copies the list. */
    public SharedLeaseReleased {
      used = List.copyOf(used);
    }
  }

  /** A lease has ended because a newer attempt of the same task asked for one. */
  @EventType(name = "component.lease-superseded")
  record LeaseSuperseded(Lease lease, long byAttempt) implements ComponentEvent {}

  /** A lease was not renewed in time. */
  @EventType(name = "component.lease-expired")
  record LeaseExpired(Lease lease, long silentMs) implements ComponentEvent {}

  /** A lease has ended with its slot, or with the incarnation that it was granted under. */
  @EventType(name = "component.lease-voided")
  record LeaseVoided(Lease lease, String reason) implements ComponentEvent {}

  /** The node has restarted under a new incarnation. */
  @EventType(name = "component.incarnated")
  record Incarnated(long incarnation) implements ComponentEvent {}

  /** The node is lost. */
  @EventType(name = "component.node-lost")
  record NodeLost(long incarnation) implements ComponentEvent {}

  /**
   * A command with an outdated number was refused.
   *
   * @param command the name of the refused command
   * @param number the outdated number: {@code attempt}, {@code generation} or {@code incarnation}
   * @param holder the sender; null if the command came from the node
   */
  @EventType(name = "component.stale-refused")
  record StaleRefused(
      String command, String number, long given, long known, @Nullable LeaseHolder holder)
      implements ComponentEvent {}
}
