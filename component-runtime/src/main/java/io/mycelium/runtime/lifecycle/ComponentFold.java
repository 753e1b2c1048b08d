package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.ComponentEvent.StaleRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Folds the events of an instance into its state. */
final class ComponentFold {
  private long incarnation;
  private long lost;
  private long generation;
  private final List<Bundle> bundles;
  private final List<Slot> slots;
  private Leases leases;
  private Attempts attempts;
  private final List<Lease> voided;
  private final List<StaleRefused> refused;
  private final List<FailureHistory> conducts;
  private final List<Deferral> deferrals;

  private ComponentFold(ComponentState state) {
    incarnation = state.incarnation();
    lost = state.lost();
    generation = state.generation();
    bundles = new ArrayList<>(state.bundles());
    slots = new ArrayList<>(state.slots());
    leases = Leases.of(state.leases());
    attempts = state.attempts();
    voided = new ArrayList<>(state.voided());
    refused = new ArrayList<>(state.refused());
    conducts = new ArrayList<>(state.conducts());
    deferrals = new ArrayList<>(state.deferrals());
  }

  static ComponentState after(ComponentState state, ComponentEvent event) {
    ComponentFold fold = new ComponentFold(state);
    fold.apply(event);
    fold.forgetDeferrals();
    return new ComponentState(
        fold.incarnation,
        fold.lost,
        fold.generation,
        fold.bundles,
        fold.slots,
        fold.leases,
        fold.attempts,
        fold.voided,
        fold.refused,
        fold.conducts,
        fold.deferrals);
  }

  private void apply(ComponentEvent event) {
    switch (event) {
      case ComponentEvent.Registered(long ofNode) -> incarnation = ofNode;
      case ComponentEvent.Unregistered() -> incarnation = 0;
      case ComponentEvent.Incarnated(long ofNode) -> startAnew(ofNode);
      case ComponentEvent.NodeLost(long ofNode) -> lose(ofNode);
      case ComponentEvent.StaleRefused stale -> remember(refused, stale);
      case ComponentEvent.DiscoveryStarted(var version, var root, var index) ->
          discover(version, root, "release log " + index);
      case ComponentEvent.PreheatStarted(var version, var root, var index) ->
          preheat(version, root, "release log " + index);
      case ComponentEvent.DownloadStarted(var version, var sources, long totalBytes) ->
          bundle(version, is -> is.at(Bundle.Phase.DOWNLOADING, totalBytes + " bytes"));
      case ComponentEvent.VerificationStarted(var version) ->
          bundle(version, is -> is.at(Bundle.Phase.VERIFYING, ""));
      case ComponentEvent.BundleCached(var version, var evidence) ->
          bundle(version, is -> is.at(Bundle.Phase.CACHED, evidence.verdict()).recovered());
      case ComponentEvent.BundleFound(var version, var root, long contentBytes) ->
          found(version, root, contentBytes);
      case ComponentEvent.FetchFailed(var version, var reason) ->
          bundle(version, is -> is.at(Bundle.Phase.FAILED, reason));
      case ComponentEvent.BundleQuarantined(var version, var evidence) ->
          bundle(version, is -> is.at(Bundle.Phase.QUARANTINED, evidence));
      case ComponentEvent.RemovalScheduled(var version, var root) ->
          bundle(version, is -> is.at(is.phase(), "removal scheduled"));
      case ComponentEvent.BundleKept(var version, var root, var why) ->
          bundle(version, is -> is.at(is.phase(), why));
      case ComponentEvent.BundleRemoved(var version, var root, long freedBytes, var why) ->
          bundle(
              version,
              is -> is.at(Bundle.Phase.REMOVED, because(freedBytes + " bytes freed", why)));
      case ComponentEvent.ReleaseYanked(var version, long logIndex) ->
          bundle(version, Bundle::withdrawn);
      case ComponentEvent.ReleaseAllowed(var version, long logIndex) ->
          bundle(version, Bundle::allowed);
      case ComponentEvent.LoadStarted load -> load(load);
      case ComponentEvent.SlotActivated(long of, long durationMs, long memoryBytes) ->
          activate(of, memoryBytes);
      case ComponentEvent.UpdateDeferred(
              var from,
              long of,
              var to,
              long atEpochMs,
              long untilEpochMs) ->
          defer(new Deferral(of, from, to, atEpochMs, untilEpochMs, 1));
      case ComponentEvent.LoadFailed failed -> fail(failed);
      case ComponentEvent.DrainStarted(long of, var reason) ->
          slot(of, is -> is.at(Slot.Phase.DRAINING, reason));
      case ComponentEvent.UnloadStarted(long of, var reason) ->
          slot(of, is -> is.at(Slot.Phase.UNLOADING, reason));
      case ComponentEvent.SlotUnloaded(long of, long durationMs, long freed, int collections) ->
          unloaded(of, collections);
      case ComponentEvent.SlotLeaked(long of, var path) -> leaked(of, path);
      case ComponentEvent.SlotLost(long of, var reason) -> end(of, Slot.Phase.UNLOADED, reason);
      case ComponentEvent.SlotIsolated(long of, var isolation, var why) ->
          slot(of, is -> is.isolated(isolation, why));
      case ComponentEvent.SlotStalled(var version, long of, var evidence) ->
          conduct(version, FailureHistory::struck);
      case ComponentEvent.SlotEndedNode(var version, long of, var evidence) ->
          conduct(version, FailureHistory::struck);
      case ComponentEvent.SlotProven(var version, long of, long workedMs) ->
          conduct(version, FailureHistory::proven);
      case ComponentEvent.SlotDied died -> die(died);
      case ComponentEvent.IsolationRaised(var version, var from, var to, var evidence) ->
          conduct(version, is -> is.raised(to, evidence));
      case ComponentEvent.LeaseGranted(var lease) -> grant(lease);
      case ComponentEvent.LeaseReleased(var lease) -> leases = leases.without(lease);
      case ComponentEvent.SharedLeaseReleased(var lease, var used) -> {
        leases = leases.without(lease);
        used.forEach(holder -> attempts = attempts.with(holder));
      }
      case ComponentEvent.LeaseSuperseded(var lease, long byAttempt) ->
          leases = leases.without(lease);
      case ComponentEvent.LeaseExpired(var lease, long silentMs) -> expire(lease);
      case ComponentEvent.LeaseVoided(var lease, var reason) -> voidOne(lease);
    }
  }

  private void defer(Deferral deferral) {
    for (int i = 0; i < deferrals.size(); i++) {
      if (deferrals.get(i).generation() == deferral.generation()) {
        deferrals.set(i, deferrals.get(i).andThen(deferral));
        return;
      }
    }
    deferrals.add(deferral);
  }

  /** Drops the deferrals of slots that are draining or gone. */
  private void forgetDeferrals() {
    deferrals.removeIf(
        deferral ->
            slots.stream()
                .noneMatch(
                    slot ->
                        slot.generation() == deferral.generation()
                            && slot.phase() == Slot.Phase.ACTIVE));
  }

  private void startAnew(long ofNode) {
    incarnation = ofNode;
    voided.clear();
  }

  private void lose(long ofNode) {
    lost = ofNode;
    incarnation = Math.max(incarnation, ofNode);
    voided.clear();
  }

  private void voidOne(Lease lease) {
    leases = leases.without(lease);
    voided.add(lease);
    trim(voided, ComponentState.MAX_LEASES, any -> true);
  }

  private void grant(Lease lease) {
    leases = leases.with(lease);
    if (!lease.holder().isShared()) {
      attempts = attempts.with(lease.holder());
    }
  }

  /** A shared lease that expires is remembered in place of the attempts that were not recorded. */
  private void expire(Lease lease) {
    leases = leases.without(lease);
    if (lease.holder().isShared()) {
      attempts = attempts.with(lease.holder());
    }
  }

  private void discover(Version version, Digest root, String detail) {
    if (bundles.stream().noneMatch(bundle -> bundle.version().equals(version))) {
      forgetBundles(is -> is.phase().isAbsent());
      forgetBundles(is -> !is.phase().isUnderWay());
      bundles.add(Bundle.found(version, root, Bundle.Phase.DISCOVERING, detail));
    } else {
      bundle(version, is -> is.rootedIn(root).at(Bundle.Phase.DISCOVERING, detail));
    }
  }

  private void forgetBundles(Predicate<Bundle> mayGo) {
    Set<Version> live =
        slots.stream()
            .filter(slot -> !slot.phase().isFinal())
            .map(Slot::version)
            .collect(Collectors.toSet());
    trim(
        bundles,
        ComponentState.MAX_BUNDLES - 1,
        bundle -> mayGo.test(bundle) && !live.contains(bundle.version()));
  }

  private void preheat(Version version, Digest root, String detail) {
    boolean here =
        bundles.stream()
            .anyMatch(is -> is.version().equals(version) && is.phase() == Bundle.Phase.CACHED);
    if (!here) {
      discover(version, root, detail);
    }
  }

  private void found(Version version, Digest root, long contentBytes) {
    String detail = contentBytes + " bytes found on disk";
    discover(version, root, detail);
    bundle(version, is -> is.at(Bundle.Phase.CACHED, detail));
  }

  private void load(ComponentEvent.LoadStarted load) {
    generation = load.generation();
    slots.add(
        new Slot(
            load.version(),
            load.generation(),
            load.root(),
            load.logIndex(),
            Slot.Phase.LOADING,
            "",
            0,
            Isolation.LAYER,
            ""));
  }

  private void activate(long of, long memoryBytes) {
    slot(of, is -> is.active(memoryBytes));
    slots.stream()
        .filter(slot -> slot.generation() == of)
        .findFirst()
        .ifPresent(slot -> bundle(slot.version(), is -> is.used().recovered()));
  }

  private void unloaded(long of, int collections) {
    versionOf(of)
        .filter(version -> conducts.stream().anyMatch(is -> is.version().equals(version)))
        .ifPresent(version -> conduct(version, FailureHistory::proven));
    String proof =
        isInProcess(of)
            ? "proven by the end of its processes"
            : "proven after %d collections".formatted(collections);
    String why =
        slots.stream()
            .filter(slot -> slot.generation() == of && slot.phase() == Slot.Phase.UNLOADING)
            .findFirst()
            .map(Slot::detail)
            .orElse("");
    end(of, Slot.Phase.UNLOADED, because(proof, why));
  }

  /**
   * Joins the outcome of an unload with its reason, which is still asked for after the slot is
   * gone.
   */
  private static String because(String what, String why) {
    return why.isEmpty() ? what : "%s; reason for the unload: %s".formatted(what, why);
  }

  /** Only a leak in the node's own JVM counts as a strike; a leftover process does not. */
  private void leaked(long of, String path) {
    slots.stream()
        .filter(slot -> slot.generation() == of && slot.isolation() == Isolation.LAYER)
        .findFirst()
        .ifPresent(slot -> conduct(slot.version(), FailureHistory::struck));
    end(of, Slot.Phase.LEAKED, path);
  }

  private void die(ComponentEvent.SlotDied died) {
    conduct(died.version(), FailureHistory::died);
    end(died.generation(), Slot.Phase.UNLOADED, died.reason());
    bundle(
        died.version(), is -> is.failed(is.phase(), died.reason(), died.retryAtEpochMs(), false));
  }

  private Optional<Version> versionOf(long of) {
    return slots.stream().filter(slot -> slot.generation() == of).findFirst().map(Slot::version);
  }

  private void conduct(Version version, UnaryOperator<FailureHistory> change) {
    if (conducts.stream().noneMatch(is -> is.version().equals(version))) {
      trim(conducts, ComponentState.MAX_BUNDLES - 1, any -> true);
      conducts.add(FailureHistory.unknown(version));
    }
    conducts.replaceAll(is -> is.version().equals(version) ? change.apply(is) : is);
  }

  private boolean isInProcess(long of) {
    return slots.stream()
        .anyMatch(is -> is.generation() == of && is.isolation() == Isolation.PROCESS);
  }

  private void fail(ComponentEvent.LoadFailed failed) {
    end(failed.generation(), Slot.Phase.UNLOADED, failed.reason());
    if (isInProcess(failed.generation())) {
      if (failed.stage() == LoadStage.LOAD && !failed.retryable()) {
        // Only some attempt asked for the process tier, so the release stays usable for all others.
        bundle(failed.version(), Bundle::used);
        return;
      }
      slot(failed.generation(), is -> is.isolated(Isolation.LAYER, ""));
    }
    bundle(
        failed.version(),
        is ->
            is.failed(
                switch (failed.stage()) {
                  // A later slot may have fetched the bundle before this failure was reported.
                  case FETCH ->
                      is.phase() == Bundle.Phase.CACHED ? is.phase() : Bundle.Phase.FAILED;
                  case UNENTITLED -> is.phase().isUnderWay() ? Bundle.Phase.FAILED : is.phase();
                  case LOAD, MEMORY -> is.used().phase();
                },
                failed.reason(),
                failed.retryAtEpochMs(),
                failed.stage() == LoadStage.UNENTITLED
                    || (!failed.retryable() && failed.stage() != LoadStage.MEMORY)));
  }

  private void end(long of, Slot.Phase phase, String detail) {
    slot(of, is -> is.at(phase, detail));
    long ended = slots.stream().filter(slot -> slot.phase().isFinal()).count();
    if (ended > ComponentState.MAX_REMEMBERED_SLOTS) {
      trim(slots, slots.size() - 1, slot -> slot.phase().isFinal());
    }
  }

  private void bundle(Version version, UnaryOperator<Bundle> change) {
    bundles.replaceAll(bundle -> bundle.version().equals(version) ? change.apply(bundle) : bundle);
  }

  private void slot(long of, UnaryOperator<Slot> change) {
    slots.replaceAll(slot -> slot.generation() == of ? change.apply(slot) : slot);
  }

  private static void remember(List<StaleRefused> refused, StaleRefused stale) {
    refused.add(stale);
    trim(refused, ComponentState.MAX_REMEMBERED_REFUSALS, any -> true);
  }

  /** Drops the oldest removable elements until the list has at most {@code max}. */
  private static <T> void trim(List<T> list, int max, Predicate<T> mayGo) {
    for (int i = 0; i < list.size() && list.size() > max; ) {
      if (mayGo.test(list.get(i))) {
        list.remove(i);
      } else {
        i++;
      }
    }
  }
}
