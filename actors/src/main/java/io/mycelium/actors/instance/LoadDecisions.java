package io.mycelium.actors.instance;

import io.mycelium.actors.instance.ComponentEvent.BundleQuarantined;
import io.mycelium.actors.instance.ComponentEvent.DrainStarted;
import io.mycelium.actors.instance.ComponentEvent.LeaseVoided;
import io.mycelium.actors.instance.ComponentEvent.ReleaseYanked;
import io.mycelium.actors.instance.ComponentEvent.RemovalScheduled;
import io.mycelium.actors.instance.ComponentEvent.SlotActivated;
import io.mycelium.actors.instance.ComponentEvent.SlotLeaked;
import io.mycelium.actors.instance.ComponentEvent.SlotUnloaded;
import io.mycelium.actors.instance.ComponentEvent.UnloadStarted;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.LoadException;
import java.util.List;
import java.util.Optional;

/** The rules by which an instance's slots and bundles change their phases. */
final class LoadDecisions {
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
  static void downloading(PendingEvents draft, AgentReport.Downloading report) {
    expectLoading(draft, "downloading", report.generation())
        .flatMap(slot -> draft.state().bundle(slot.version()))
        .filter(bundle -> bundle.phase() != Bundle.Phase.DOWNLOADING)
        .ifPresent(bundle -> draft.add(started(report.download())));
  }

  static ComponentEvent started(Download download) {
    return new ComponentEvent.DownloadStarted(
        download.version(),
        download.sources().stream().map(SourceBytes::source).toList(),
        download.totalBytes());
  }

  /** Records the start of a verification. */
  static void verifying(PendingEvents draft, long generation) {
    expectLoading(draft, "verifying", generation)
        .flatMap(slot -> draft.state().bundle(slot.version()))
        .filter(bundle -> bundle.phase() != Bundle.Phase.VERIFYING)
        .ifPresent(bundle -> draft.add(new ComponentEvent.VerificationStarted(bundle.version())));
  }

  /** Records a cached bundle; evidence for another root than the slot's is ignored. */
  static void cached(PendingEvents draft, AgentReport.Cached report) {
    expectLoading(draft, "cached", report.generation())
        .filter(slot -> slot.root().equals(report.evidence().root()))
        .filter(
            slot ->
                draft
                    .state()
                    .bundle(slot.version())
                    .filter(bundle -> bundle.phase() == Bundle.Phase.QUARANTINED)
                    .isEmpty())
        .ifPresent(
            slot -> draft.add(new ComponentEvent.BundleCached(slot.version(), report.evidence())));
  }

  /** Activates a loaded slot, and unloads it at once if its release was yanked. */
  static Optional<Slot> loaded(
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

  /** Records a failed load. */
  static void failed(PendingEvents draft, AgentReport.LoadFailed report, long retryAtEpochMs) {
    expectLoading(draft, "load-failed", report.generation())
        .ifPresent(
            slot ->
                draft.add(
                    new ComponentEvent.LoadFailed(
                        slot.version(),
                        report.generation(),
                        report.stage(),
                        report.reason(),
                        report.retryable(),
                        retryAtEpochMs)));
  }

  /**
   * Whether a load has failed for the node's keys, policy, folders or sandbox, whatever the
   * release.
   */
  static boolean isOfNode(AgentReport.Stage stage, String reason) {
    return stage == AgentReport.Stage.UNENTITLED
        || LoadException.Reason.STORAGE_FAILED.isCodeOf(reason)
        || LoadException.Reason.SANDBOX_MISSING.isCodeOf(reason);
  }

  /** Fails the load and quarantines a bundle that differs from the published one. */
  static void quarantined(PendingEvents draft, long generation, String evidence) {
    expectLoading(draft, "quarantined", generation)
        .ifPresent(
            slot -> {
              draft.add(
                  new ComponentEvent.LoadFailed(
                      slot.version(), generation, AgentReport.Stage.FETCH, evidence, false, 0));
              draft.add(new BundleQuarantined(slot.version(), evidence));
            });
  }

  /** Records a verified unload and schedules the removal of the bundle. */
  static void unloaded(PendingEvents draft, AgentReport.Unloaded report) {
    draft
        .state()
        .slot(report.generation())
        .filter(slot -> slot.phase() == Slot.Phase.UNLOADING)
        .ifPresent(
            slot -> {
              draft.add(
                  new SlotUnloaded(
                      report.generation(),
                      report.durationMs(),
                      report.freedBytes(),
                      report.collections()));
              scheduleRemoval(draft, slot.version());
            });
  }

  /** Records the leak of a slot, which may be one whose load had failed. */
  static void leaked(PendingEvents draft, long generation, String path) {
    expect(draft, "leaked", generation, Slot.Phase.UNLOADING, Slot.Phase.UNLOADED)
        .ifPresent(
            slot -> {
              draft.add(new SlotLeaked(generation, path));
              IsolationDecisions.leaked(draft, slot, path);
              scheduleRemoval(draft, slot.version());
            });
  }

  static void scheduleRemoval(PendingEvents draft, Version version) {
    removable(draft.state()).stream()
        .filter(bundle -> bundle.version().equals(version))
        .forEach(bundle -> draft.add(new RemovalScheduled(version, bundle.root())));
  }

  /** The bundles on disk that no live slot uses. */
  static List<Bundle> removable(ComponentState state) {
    return state.bundles().stream()
        .filter(bundle -> bundle.phase() == Bundle.Phase.CACHED)
        .filter(
            bundle ->
                state.liveSlots().stream()
                    .noneMatch(slot -> slot.version().equals(bundle.version())))
        .toList();
  }

  /** Records a postponed removal; the agent repeats the report, so only new reasons are stored. */
  static void kept(PendingEvents draft, AgentReport.Kept report) {
    removable(draft.state()).stream()
        .filter(bundle -> bundle.version().equals(report.version()))
        .filter(bundle -> bundle.root().equals(report.root()))
        .filter(bundle -> !bundle.detail().equals(report.why()))
        .forEach(
            bundle ->
                draft.add(
                    new ComponentEvent.BundleKept(report.version(), report.root(), report.why())));
  }

  /** Records that a bundle's files are deleted. */
  static void removed(PendingEvents draft, AgentReport.Removed report) {
    draft
        .state()
        .bundle(report.version())
        // Ignore a bundle that is being fetched: the deleted files may be another release's.
        .filter(bundle -> !bundle.phase().isAbsent() && !bundle.phase().isUnderWay())
        .filter(bundle -> bundle.root().equals(report.root()))
        .filter(
            bundle ->
                draft.state().liveSlots().stream()
                    .noneMatch(slot -> slot.version().equals(bundle.version())))
        .ifPresent(
            bundle ->
                draft.add(
                    new ComponentEvent.BundleRemoved(
                        report.version(), report.root(), report.freedBytes(), report.why())));
  }

  /** Marks a release as yanked and drains its active slots. */
  static void yanked(PendingEvents draft, Version version, long logIndex) {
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
  static void withdraw(PendingEvents draft, ComponentId component, Releases releases) {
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
  static void unloadIdle(PendingEvents draft, long generation, String reason) {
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

  static void drain(PendingEvents draft, long generation, String reason) {
    draft.add(new DrainStarted(generation, reason));
  }

  /** INVARIANT: no slot unloads while it has a lease. */
  static void unloadDrained(PendingEvents draft) {
    for (Slot slot : draft.state().liveSlots()) {
      if (slot.phase() == Slot.Phase.DRAINING && draft.state().refCount(slot.generation()) == 0) {
        draft.add(new UnloadStarted(slot.generation(), slot.detail()));
      }
    }
  }
}
