package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentEvent.BundleCached;
import io.mycelium.runtime.lifecycle.ComponentEvent.BundleFound;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.PendingEvents;
import io.mycelium.runtime.lifecycle.Releases;
import java.util.List;
import java.util.Optional;

/** The rules for preheated bundles, which are fetched ahead of their use and not loaded. */
final class Preheating {
  private Preheating() {}

  /** Decides whether the bundle of a release is fetched. */
  static PreheatReply order(
      PendingEvents draft, ComponentId component, Version named, Releases releases) {
    Optional<Releases.Release> release = releases.exactly(component, named);
    // A bundle may be named with its platform.
    Version version = release.map(Releases.Release::version).orElse(named);
    if (release.isEmpty()) {
      return new PreheatReply.Refused(
          "%s %s is not in the release log, which is known up to entry %d"
              .formatted(component, version, releases.lastIndex()),
          true);
    }
    if (release.get().yanked()) {
      return new PreheatReply.Refused(
          "%s %s is %s".formatted(component, version, release.get().withdrawal()), false);
    }
    Optional<Bundle> bundle = draft.state().bundle(version);
    if (bundle.isPresent() && bundle.get().phase() == Bundle.Phase.QUARANTINED) {
      return new PreheatReply.Refused(
          "%s %s is quarantined: %s".formatted(component, version, bundle.get().detail()), false);
    }
    if (bundle.isPresent() && isUnderWay(bundle.get())) {
      return new PreheatReply.Accepted(bundle.get().phase());
    }
    if (bundle.filter(Preheating::isCached).isEmpty()
        && open(draft.state()).size() >= ComponentState.MAX_BUNDLES) {
      return new PreheatReply.Refused(
          ("the instance of %s is fetching %d bundles, which is the limit: wait until one"
                  + " completes")
              .formatted(component, ComponentState.MAX_BUNDLES),
          true);
    }
    draft.add(
        new ComponentEvent.PreheatStarted(version, release.get().root(), release.get().logIndex()));
    return new PreheatReply.Accepted(
        draft.state().bundle(version).map(Bundle::phase).orElse(Bundle.Phase.DISCOVERING));
  }

  /** Records the start of the download; later progress reports change nothing. */
  static void fetching(PendingEvents draft, Download download) {
    draft
        .state()
        .bundle(download.version())
        .filter(bundle -> bundle.phase() == Bundle.Phase.DISCOVERING)
        .ifPresent(bundle -> draft.add(LoadDecisions.started(download)));
  }

  /** Records the bundle as cached; from now on its retention is that of any unused bundle. */
  static void fetched(PendingEvents draft, AgentReport.Fetched report) {
    CachedVersion holding = report.holding();
    draft
        .state()
        .bundle(holding.version())
        .filter(bundle -> bundle.root().equals(holding.root()))
        // Also one that counts as removed: the fetch may have begun after that removal.
        .filter(bundle -> bundle.phase() != Bundle.Phase.QUARANTINED)
        .ifPresent(
            bundle -> {
              if (report.evidence() != null) {
                draft.add(new BundleCached(bundle.version(), report.evidence()));
              } else if (!isCached(bundle)) {
                draft.add(
                    new BundleFound(bundle.version(), holding.root(), holding.contentBytes()));
              }
              LoadDecisions.scheduleRemoval(draft, bundle.version());
            });
  }

  /** Records a failed fetch. */
  static void failed(PendingEvents draft, AgentReport.FetchFailed report) {
    draft
        .state()
        .bundle(report.version())
        .filter(Preheating::isUnderWay)
        .ifPresent(
            bundle ->
                draft.add(
                    report.forged()
                        ? new ComponentEvent.BundleQuarantined(report.version(), report.reason())
                        : new ComponentEvent.FetchFailed(report.version(), report.reason())));
  }

  /** The bundles that are being fetched without a slot. */
  static List<Bundle> open(ComponentState state) {
    return state.bundles().stream()
        .filter(Preheating::isUnderWay)
        .filter(
            bundle ->
                state.liveSlots().stream()
                    .noneMatch(slot -> slot.version().equals(bundle.version())))
        .toList();
  }

  private static boolean isCached(Bundle bundle) {
    return bundle.phase() == Bundle.Phase.CACHED;
  }

  private static boolean isUnderWay(Bundle bundle) {
    return bundle.phase().isUnderWay();
  }
}
