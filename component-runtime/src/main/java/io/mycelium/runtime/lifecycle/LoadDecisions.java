package io.mycelium.runtime.lifecycle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.lifecycle.ComponentEvent.BundleQuarantined;
import io.mycelium.runtime.lifecycle.ComponentEvent.DrainStarted;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseVoided;
import io.mycelium.runtime.lifecycle.ComponentEvent.ReleaseYanked;
import io.mycelium.runtime.lifecycle.ComponentEvent.RemovalScheduled;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotActivated;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotLeaked;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotUnloaded;
import io.mycelium.runtime.lifecycle.ComponentEvent.UnloadStarted;
import java.util.List;
import java.util.Optional;

/** The rules by which an instance's slots and bundles change their phases. */
public final class LoadDecisions {
  private LoadDecisions() {}

  /** The slot of a report if it is in either phase; otherwise empty, and a refusal is recorded. */
  static Optional<Slot> expect(
      PendingEvents draft, String report, long generation, Slot.Phase first, Slot.Phase second) {
    Optional<Slot> slot =
        draft.state().slot(generation).filter(is -> is.phase() == first || is.phase() == second);
    if (slot.isEmpty()) {
      draft.refuse(report, "generation", generation, draft.state().generation(), null);
    }
    return slot;
  }

  /** The loading slot of a report; otherwise empty, and a refusal is recorded. */
  static Optional<Slot> expectLoading(PendingEvents draft, String report, long generation) {
    return expect(draft, report, generation, Slot.Phase.LOADING, Slot.Phase.LOADING);
  }

  /** Records the start of a download; later progress reports change nothing. */
  public static void downloading(PendingEvents draft, long generation, Download download) {
    expectLoading(draft, "downloading", generation)
        .flatMap(slot -> draft.state().bundle(slot.version()))
        .filter(bundle -> bundle.phase() != Bundle.Phase.DOWNLOADING)
        .ifPresent(bundle -> draft.add(started(download)));
  }

  public static ComponentEvent started(Download download) {
    return new ComponentEvent.DownloadStarted(
        download.version(),
        download.sources().stream().map(SourceBytes::source).toList(),
        download.totalBytes());
  }

  /** Records the start of a verification. */
  public static void verifying(PendingEvents draft, long generation) {
    expectLoading(draft, "verifying", generation)
        .flatMap(slot -> draft.state().bundle(slot.version()))
        .filter(bundle -> bundle.phase() != Bundle.Phase.VERIFYING)
        .ifPresent(bundle -> draft.add(new ComponentEvent.VerificationStarted(bundle.version())));
  }

  /** Records a cached bundle; evidence for another root than the slot's is ignored. */
  public static void cached(PendingEvents draft, long generation, BundleEvidence evidence) {
    expectLoading(draft, "cached", generation)
        .filter(slot -> slot.root().equals(evidence.root()))
        .filter(
            slot ->
                draft
                    .state()
                    .bundle(slot.version())
                    .filter(bundle -> bundle.phase() == Bundle.Phase.QUARANTINED)
                    .isEmpty())
        .ifPresent(slot -> draft.add(new ComponentEvent.BundleCached(slot.version(), evidence)));
  }

  /** Activates a loaded slot, and unloads it at once if its release was yanked. */
  public static Optional<Slot> loaded(
      PendingEvents draft, long generation, long durationMs, long memoryBytes) {
    Optional<Slot> slot = expectLoading(draft, "loaded", generation);
    if (slot.isEmpty()) {
      return slot;
    }
    draft.add(new SlotActivated(generation, durationMs, memoryBytes));
    Version version = slot.get().version();
    if (draft.state().bundle(version).map(Bundle::yanked).orElse(false)) {
      drain(draft, generation, "its release is withdrawn");
      unloadDrained(draft);
    }
    return draft.state().slot(generation).filter(is -> is.phase() == Slot.Phase.ACTIVE);
  }

  /** Why a load has failed, and whether the same load may succeed later. */
  public record Failure(LoadStage stage, String reason, boolean retryable) {}

  /** Records a failed load. */
  public static void failed(
      PendingEvents draft, long generation, Failure failure, long retryAtEpochMs) {
    expectLoading(draft, "load-failed", generation)
        .ifPresent(
            slot ->
                draft.add(
                    new ComponentEvent.LoadFailed(
                        slot.version(),
                        generation,
                        failure.stage(),
                        failure.reason(),
                        failure.retryable(),
                        retryAtEpochMs)));
  }

  /**
   * Whether a load has failed for the node's keys, policy, folders or sandbox, whatever the
   * release.
   */
  public static boolean isOfNode(LoadStage stage, String reason) {
    return stage == LoadStage.UNENTITLED
        || LoadException.Reason.STORAGE_FAILED.isCodeOf(reason)
        || LoadException.Reason.SANDBOX_MISSING.isCodeOf(reason);
  }

  /** Fails the load and quarantines a bundle that differs from the published one. */
  public static void quarantined(PendingEvents draft, long generation, String evidence) {
    expectLoading(draft, "quarantined", generation)
        .ifPresent(
            slot -> {
              draft.add(
                  new ComponentEvent.LoadFailed(
                      slot.version(), generation, LoadStage.FETCH, evidence, false, 0));
              draft.add(new BundleQuarantined(slot.version(), evidence));
            });
  }

  /** Records a verified unload and schedules the removal of the bundle. */
  public static void unloaded(
      PendingEvents draft, long generation, long durationMs, long freedBytes, int collections) {
    draft
        .state()
        .slot(generation)
        .filter(slot -> slot.phase() == Slot.Phase.UNLOADING)
        .ifPresent(
            slot -> {
              draft.add(new SlotUnloaded(generation, durationMs, freedBytes, collections));
              scheduleRemoval(draft, slot.version());
            });
  }

  /** Records the leak of a slot, which may be one whose load had failed. */
  public static void leaked(PendingEvents draft, long generation, String path) {
    expect(draft, "leaked", generation, Slot.Phase.UNLOADING, Slot.Phase.UNLOADED)
        .ifPresent(
            slot -> {
              draft.add(new SlotLeaked(generation, path));
              IsolationDecisions.leaked(draft, slot, path);
              scheduleRemoval(draft, slot.version());
            });
  }

  public static void scheduleRemoval(PendingEvents draft, Version version) {
    removable(draft.state()).stream()
        .filter(bundle -> bundle.version().equals(version))
        .forEach(bundle -> draft.add(new RemovalScheduled(version, bundle.root())));
  }

  /** The bundles on disk that no live slot uses. */
  public static List<Bundle> removable(ComponentState state) {
    return state.bundles().stream()
        .filter(bundle -> bundle.phase() == Bundle.Phase.CACHED)
        .filter(
            bundle ->
                state.liveSlots().stream()
                    .noneMatch(slot -> slot.version().equals(bundle.version())))
        .toList();
  }

  /** Records a postponed removal; the agent repeats the report, so only new reasons are stored. */
  public static void kept(PendingEvents draft, Version version, Digest root, String why) {
    removable(draft.state()).stream()
        .filter(bundle -> bundle.version().equals(version))
        .filter(bundle -> bundle.root().equals(root))
        .filter(bundle -> !bundle.detail().equals(why))
        .forEach(bundle -> draft.add(new ComponentEvent.BundleKept(version, root, why)));
  }

  /** Records that a bundle's files are deleted. */
  public static void removed(
      PendingEvents draft, Version version, Digest root, long freedBytes, String why) {
    draft
        .state()
        .bundle(version)
        // Ignore a bundle that is being fetched: the deleted files may be another release's.
        .filter(bundle -> !bundle.phase().isAbsent() && !bundle.phase().isUnderWay())
        .filter(bundle -> bundle.root().equals(root))
        .filter(
            bundle ->
                draft.state().liveSlots().stream()
                    .noneMatch(slot -> slot.version().equals(bundle.version())))
        .ifPresent(
            bundle -> draft.add(new ComponentEvent.BundleRemoved(version, root, freedBytes, why)));
  }

  /** Marks a release as yanked and drains its active slots. */
  public static void yanked(PendingEvents draft, Version version, long logIndex) {
    draft
        .state()
        .bundle(version)
        .filter(bundle -> !bundle.yanked())
        .ifPresent(
            bundle -> {
              draft.add(new ReleaseYanked(version, logIndex));
              draft.state().slots().stream()
                  .filter(slot -> slot.version().equals(version))
                  .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
                  .forEach(slot -> drain(draft, slot.generation(), "its release is withdrawn"));
              unloadDrained(draft);
            });
  }

  /**
   * Checks every bundle against the release log: drains yanked releases and ends revoked ones. A
   * release that was only outside the directors' bounds may be allowed again.
   */
  public static void withdraw(PendingEvents draft, ComponentId component, Releases releases) {
    for (Bundle bundle : draft.state().bundles()) {
      Optional<Releases.Release> release = releases.exactly(component, bundle.version());
      Optional<Releases.Release> withdrawn = release.filter(Releases.Release::yanked);
      if (bundle.yanked() && release.isPresent() && withdrawn.isEmpty()) {
        draft.add(new ComponentEvent.ReleaseAllowed(bundle.version(), releases.lastIndex()));
      }
      boolean live =
          draft.state().liveSlots().stream()
              .anyMatch(slot -> slot.version().equals(bundle.version()));
      if (withdrawn.isPresent() && live) {
        yanked(draft, bundle.version(), releases.lastIndex());
      }
      if (withdrawn.filter(Releases.Release::revoked).isPresent()) {
        revoked(draft, bundle, component);
      }
    }
  }

  /** Voids the release's leases at once and quarantines its bundle, so it never loads again. */
  private static void revoked(PendingEvents draft, Bundle bundle, ComponentId component) {
    if (bundle.phase() == Bundle.Phase.QUARANTINED || bundle.phase() == Bundle.Phase.REMOVED) {
      return;
    }
    String reason = "%s %s is revoked".formatted(component, bundle.version());
    draft.state().leases().stream()
        .filter(lease -> lease.version().equals(bundle.version()))
        .forEach(lease -> draft.add(new LeaseVoided(lease, reason)));
    unloadDrained(draft);
    draft.add(new BundleQuarantined(bundle.version(), reason));
  }

  /** Unloads an active slot that has no leases. */
  public static void unloadIdle(PendingEvents draft, long generation, String reason) {
    draft
        .state()
        .slot(generation)
        .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
        .filter(slot -> draft.state().refCount(generation) == 0)
        .ifPresent(
            slot -> {
              drain(draft, generation, reason);
              unloadDrained(draft);
            });
  }

  public static void drain(PendingEvents draft, long generation, String reason) {
    draft.add(new DrainStarted(generation, reason));
  }

  /** INVARIANT: no slot unloads while it has a lease. */
  public static void unloadDrained(PendingEvents draft) {
    for (Slot slot : draft.state().liveSlots()) {
      if (slot.phase() == Slot.Phase.DRAINING && draft.state().refCount(slot.generation()) == 0) {
        draft.add(new UnloadStarted(slot.generation(), slot.detail()));
      }
    }
  }
}
