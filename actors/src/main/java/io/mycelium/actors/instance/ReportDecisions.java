package io.mycelium.actors.instance;

import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.Download;
import io.mycelium.runtime.lifecycle.IsolationDecisions;
import io.mycelium.runtime.lifecycle.LeaseDecisions;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.PendingEvents;
import io.mycelium.runtime.lifecycle.Slot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Decides an instance's response to the node agent's reports, except for its inventory. */
final class ReportDecisions {
  private final ComponentSettings settings;
  private final LongSupplier nowMs;
  private final LeaseDecisions leasing;
  private final InstanceEffects aftermath;
  private final Deferring deferring;

  /** The latest reported progress of each bundle's download. */
  private final Map<Version, Download> downloads = new TreeMap<>();

  ReportDecisions(
      ComponentSettings settings,
      LongSupplier nowMs,
      LeaseDecisions leasing,
      InstanceEffects aftermath,
      Deferring deferring) {
    this.settings = settings;
    this.nowMs = nowMs;
    this.leasing = leasing;
    this.aftermath = aftermath;
    this.deferring = deferring;
  }

  /** Drafts the events of a report; returns the action to run once they are stored. */
  Consumer<ComponentState> heard(PendingEvents draft, AgentReport report) {
    switch (report) {
      case AgentReport.Downloading downloading -> {
        LoadDecisions.downloading(draft, downloading.generation(), downloading.download());
        Download download = downloading.download();
        heard(download);
        aftermath
            .waiting()
            .tell(
                downloading.generation(),
                download.toString(),
                (double) download.doneBytes() / Math.max(1, download.totalBytes()));
      }
      case AgentReport.Fetching(var download) -> {
        Preheating.fetching(draft, download);
        heard(download);
      }
      case AgentReport.Fetched fetched -> {
        Preheating.fetched(draft, fetched);
        if (fetched.evidence() != null) {
          heard(Download.ended(fetched.holding().version(), fetched.evidence()));
        }
      }
      case AgentReport.FetchFailed failed -> Preheating.failed(draft, failed);
      case AgentReport.Verifying(long generation) -> {
        LoadDecisions.verifying(draft, generation);
        aftermath.waiting().tell(generation, "verifying", 1);
      }
      case AgentReport.Cached cached -> {
        LoadDecisions.cached(draft, cached.generation(), cached.evidence());
        draft
            .state()
            .slot(cached.generation())
            .ifPresent(slot -> heard(Download.ended(slot.version(), cached.evidence())));
        aftermath.waiting().tell(cached.generation(), "loading", 0);
      }
      case AgentReport.Loaded loaded -> {
        return loaded(draft, loaded);
      }
      case AgentReport.MayDefer(long generation) -> deferring.mayDefer(generation);
      case AgentReport.DeferAnswered(long generation, var next, long deferMs) ->
          deferring.answered(draft, generation, next, deferMs);
      case AgentReport.LoadFailed failed -> {
        LoadDecisions.failed(
            draft,
            failed.generation(),
            new LoadDecisions.Failure(failed.stage(), failed.reason(), failed.retryable()),
            retryAt(draft, failed));
        // A load that lacks memory is retried on another node.
        if (failed.stage() != LoadStage.MEMORY) {
          return instead(
              draft,
              failed.generation(),
              LeaseVerdict.Refuse.ofLoad(failed.reason(), failed.retryable()));
        }
      }
      case AgentReport.Quarantined(long generation, var evidence) -> {
        LoadDecisions.quarantined(draft, generation, evidence);
        return instead(draft, generation, LeaseVerdict.Refuse.ofLoad(evidence, false));
      }
      case AgentReport.Isolated(long generation, var isolation, var why) ->
          IsolationDecisions.isolated(draft, generation, isolation, why);
      case AgentReport.Stalled(long generation, var evidence) ->
          IsolationDecisions.stalled(draft, generation, evidence);
      case AgentReport.EndedNode(var version, long generation, var evidence) ->
          IsolationDecisions.endedNode(draft, version, generation, evidence);
      case AgentReport.Died(long generation, var reason) ->
          IsolationDecisions.died(
              draft, generation, reason, nowMs.getAsLong(), settings::retryAfter);
      case AgentReport.Unloaded(
              long generation,
              long durationMs,
              long freedBytes,
              int collections) ->
          LoadDecisions.unloaded(draft, generation, durationMs, freedBytes, collections);
      case AgentReport.Leaked(long generation, var path) ->
          LoadDecisions.leaked(draft, generation, path);
      case AgentReport.Removed(var version, var root, long freedBytes, var why) ->
          LoadDecisions.removed(draft, version, root, freedBytes, why);
      case AgentReport.Kept(var version, var root, var why) ->
          LoadDecisions.kept(draft, version, root, why);
      case AgentReport.InventoryIs inventory ->
          throw new IllegalArgumentException("an inventory is reconciled, not reported");
    }
    return after -> {};
  }

  /** The reported downloads of the bundles that are on disk or being fetched. */
  List<Download> downloads(ComponentState state) {
    downloads
        .keySet()
        .removeIf(
            version ->
                state
                    .bundle(version)
                    .filter(bundle -> bundle.phase() != Bundle.Phase.REMOVED)
                    .isEmpty());
    return List.copyOf(downloads.values());
  }

  private void heard(Download download) {
    downloads.put(download.version(), download);
  }

  private long retryAt(PendingEvents draft, AgentReport.LoadFailed failed) {
    int failures =
        draft
            .state()
            .slot(failed.generation())
            .flatMap(slot -> draft.state().bundle(slot.version()))
            .map(Bundle::failures)
            .orElse(0);
    if (failed.stage() == LoadStage.MEMORY
        || LoadDecisions.isOfNode(failed.stage(), failed.reason())) {
      // Nothing is wrong with the bundle, so the retry delay stays minimal: memory may become free,
      // or a key may arrive.
      return nowMs.getAsLong() + settings.retryMin().toMillis();
    }
    return nowMs.getAsLong()
        + (failed.retryable() ? settings.retryAfter(failures + 1) : settings.retryMax()).toMillis();
  }

  private Consumer<ComponentState> loaded(PendingEvents draft, AgentReport.Loaded loaded) {
    long generation = loaded.generation();
    boolean repeated =
        draft
            .state()
            .slot(generation)
            .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
            .isPresent();
    if (repeated) {
      aftermath.works(generation, loaded.runner());
      return after -> {};
    }
    Optional<Slot> slot =
        LoadDecisions.loaded(draft, generation, loaded.durationMs(), loaded.memoryBytes());
    List<Answer> answers = decideAgain(draft, generation);
    if (slot.isPresent()) {
      aftermath.works(generation, loaded.runner());
    }
    return after -> {
      if (after.liveSlots().stream().noneMatch(is -> is.generation() == generation)) {
        aftermath.unload(generation);
      }
      answers.forEach(this::give);
    };
  }

  /** Refuses the requests that waited for a failed load, unless they would get another slot now. */
  private Consumer<ComponentState> instead(
      PendingEvents draft, long generation, LeaseVerdict.Refuse failure) {
    List<Answer> answers = decideAgain(draft, generation);
    return after ->
        answers.stream()
            .map(is -> is.verdict() instanceof LeaseVerdict.Refuse ? is.with(failure) : is)
            .forEach(this::give);
  }

  /** The verdict on a request that has waited. */
  private record Answer(Waiting.Entry entry, LeaseVerdict verdict) {
    Answer with(LeaseVerdict other) {
      return new Answer(entry, other);
    }
  }

  private List<Answer> decideAgain(PendingEvents draft, long generation) {
    return aftermath.waiting().take(generation).stream()
        .map(entry -> new Answer(entry, leasing.acquire(draft, entry.request(), nowMs.getAsLong())))
        .toList();
  }

  private void give(Answer answer) {
    aftermath.answer(answer.verdict(), answer.entry().request(), answer.entry().replyTo());
  }
}
