package io.mycelium.runtime.lifecycle;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.event.StoredWait;
import io.mycelium.runtime.lifecycle.ComponentEvent.DiscoveryStarted;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseExpired;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseGranted;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseReleased;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseSuperseded;
import io.mycelium.runtime.lifecycle.ComponentEvent.LoadStarted;
import io.mycelium.runtime.lifecycle.ComponentEvent.SlotIsolated;
import io.mycelium.runtime.lifecycle.Releases.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules by which an instance grants, renews and ends leases. */
public final class LeaseDecisions {
  /** Prefers the newest version, then the weakest isolation, since others may share that slot. */
  private static final Comparator<Slot> BEST =
      Comparator.comparing(Slot::version)
          .thenComparing(Slot::isolation, Comparator.reverseOrder())
          .thenComparingLong(Slot::generation);

  private final InstanceId id;
  private final Releases releases;
  private final Deferring deferring;
  private final BooleanSupplier drained;
  private final Duration retryMax;

  /**
   * Creates the rules for one instance.
   *
   * @param drained whether the instance's node takes no new tasks
   */
  public LeaseDecisions(
      InstanceId id,
      Releases releases,
      Deferring deferring,
      BooleanSupplier drained,
      Duration retryMax) {
    this.id = id;
    this.releases = releases;
    this.deferring = deferring;
    this.drained = drained;
    this.retryMax = retryMax;
  }

  /** Decides a request for a lease. */
  public LeaseVerdict acquire(PendingEvents draft, LeaseRequest request, long nowEpochMs) {
    Optional<LeaseVerdict> stale = fence(draft, request);
    if (stale.isPresent()) {
      return stale.get();
    }
    LoadDecisions.withdraw(draft, id.component(), releases);
    supersede(draft, request.holder());
    return heldAlready(draft, request)
        .or(
            () ->
                Optional.ofNullable(request.adopted())
                    .map(version -> adopted(draft, request, version, nowEpochMs)))
        .or(() -> refusedByDrain(draft.state(), request.holder()))
        .orElseGet(() -> chosen(draft, request, nowEpochMs));
  }

  private LeaseVerdict adopted(
      PendingEvents draft, LeaseRequest request, Version version, long nowEpochMs) {
    Release release = releases.exactly(id.component(), version).orElse(null);
    // A member that has just started may know the release, and not yet its revocation.
    if (release == null || !releases.hasCaughtUp()) {
      return new LeaseVerdict.Refuse(
          "%s %s is not known here yet: try again".formatted(id.component(), version), true);
    }
    if (release.yanked()) {
      return new LeaseVerdict.Refuse(
          "%s %s is %s".formatted(id.component(), version, release.withdrawal()), false);
    }
    // A replaced version drains after its first adoption, and the others must not need more slots.
    return warm(draft, request, release, Slot.Phase.DRAINING)
        .orElseGet(() -> taken(draft, request, release, nowEpochMs));
  }

  private LeaseVerdict chosen(PendingEvents draft, LeaseRequest request, long nowEpochMs) {
    return switch (releases.choose(id.component(), request.range(), held(draft.state()))) {
      case Releases.Choice.None(String reason, boolean retryable) ->
          new LeaseVerdict.Refuse(reason, retryable);
      case Releases.Choice.Take take ->
          switch (deferring.ofLease(draft.state(), request.range(), take)) {
            case Deferring.Verdict.Go go -> taken(draft, request, take.release(), nowEpochMs);
            case Deferring.Verdict.Ask question -> new LeaseVerdict.AskFirst(question);
            case Deferring.Verdict.Wait(Deferral deferral) ->
                taken(
                    draft,
                    request,
                    releases.exactly(id.component(), deferral.from()).orElse(take.release()),
                    nowEpochMs);
          };
    };
  }

  /** INVARIANT: no other version stands in for this one, since its results might differ. */
  private LeaseVerdict taken(
      PendingEvents draft, LeaseRequest request, Release release, long nowEpochMs) {
    return warm(draft, request, release, Slot.Phase.ACTIVE)
        .or(() -> underWay(draft, request, release))
        .or(() -> barred(draft.state(), release.version(), nowEpochMs))
        .or(() -> full(draft.state()).map(refusal -> makeRoom(draft, refusal)))
        .orElseGet(() -> load(draft, request, release));
  }

  /** The versions that can be loaded without fetching anything. */
  static Set<Version> held(ComponentState state) {
    return state.bundles().stream()
        .filter(bundle -> bundle.phase() == Bundle.Phase.CACHED)
        .map(Bundle::version)
        .collect(Collectors.toSet());
  }

  private Optional<LeaseVerdict> fence(PendingEvents draft, LeaseRequest request) {
    ComponentState state = draft.state();
    if (request.incarnation() < state.incarnation()) {
      return Optional.of(
          LeaseVerdict.Refuse.nodeEnded(
              stale(draft, "incarnation", request.incarnation(), state.incarnation(), request)));
    }
    if (request.incarnation() > state.incarnation()) {
      return refuse(
          true,
          "incarnation %d of node %s is not known here yet, known is %d: try again"
              .formatted(request.incarnation(), id.node().shortForm(), state.incarnation()));
    }
    if (state.lost() >= state.incarnation()) {
      return Optional.of(
          LeaseVerdict.Refuse.nodeEnded("node %s is lost".formatted(id.node().shortForm())));
    }
    long known = state.attemptOf(request.holder().task());
    return request.holder().attempt() < known
        ? refuse(false, stale(draft, "attempt", request.holder().attempt(), known, request))
        : Optional.empty();
  }

  private static String stale(
      PendingEvents draft, String number, long given, long known, LeaseRequest request) {
    draft.refuse("acquire", number, given, known, request.holder());
    return "%s %d of task '%s' is older than %d"
        .formatted(number, given, request.holder().task(), known);
  }

  private static void supersede(PendingEvents draft, LeaseHolder holder) {
    draft.state().leasesOf(holder.task()).stream()
        .filter(lease -> lease.attempt() < holder.attempt())
        .forEach(lease -> draft.add(new LeaseSuperseded(lease, holder.attempt())));
    LoadDecisions.unloadDrained(draft);
  }

  /** The grant of a lease that the holder has, and that suits its request. */
  public static Optional<LeaseVerdict> heldAlready(PendingEvents draft, LeaseRequest request) {
    return draft.state().leasesOf(request.holder().task()).stream()
        .filter(lease -> lease.holder().equals(request.holder()))
        .filter(lease -> request.range().contains(lease.version()))
        .findFirst()
        .map(LeaseVerdict.Grant::new);
  }

  /**
   * Refuses a new task that was placed before the drain became known. An attempt that has had a
   * lease here is not new: it is replacing a lost lease. A drained node also still serves its data
   * and its API, which needs the policy engine.
   */
  private Optional<LeaseVerdict> refusedByDrain(ComponentState state, LeaseHolder holder) {
    return drained.getAsBoolean()
            && !LeaseHolder.isCore(holder.task())
            && state.attemptOf(holder.task()) != holder.attempt()
            && !releases.servesData(id.component())
        ? Optional.of(
            new LeaseVerdict.Refuse(
                "node %s is drained: it takes no new task".formatted(id.node().shortForm()),
                false,
                LeaseVerdict.Kind.DRAINED))
        : Optional.empty();
  }

  private Optional<LeaseVerdict> warm(
      PendingEvents draft, LeaseRequest request, Release release, Slot.Phase phase) {
    return slots(draft.state(), phase, request)
        .filter(slot -> slot.version().equals(release.version()))
        .max(BEST)
        .map(slot -> grant(draft, slot, request.holder()));
  }

  /** The slots in this phase whose isolation suits the request. */
  private static Stream<Slot> slots(ComponentState state, Slot.Phase phase, LeaseRequest request) {
    return state.slots().stream()
        .filter(slot -> slot.phase() == phase)
        .filter(
            slot ->
                slot.isolation() != Isolation.LAYER
                    || !wantsProcess(state, request, slot.version()));
  }

  /** Whether the request's suspicion moves the version from a layer to the process tier. */
  private static boolean wantsProcess(ComponentState state, LeaseRequest request, Version version) {
    return !request.suspicion().isEmpty()
        && state.conduct(version).isolation() == Isolation.LAYER
        && !state.lacksProcess(version);
  }

  /** Grants a lease on a loaded slot; refuses when there are too many leases. */
  public LeaseVerdict grant(PendingEvents draft, Slot slot, LeaseHolder holder) {
    ComponentState state = draft.state();
    if (state.leases().size() >= ComponentState.MAX_LEASES) {
      return new LeaseVerdict.Refuse(
          "instance %s has %d leases, allowed are %d: wait until one ends"
              .formatted(id, state.leases().size(), ComponentState.MAX_LEASES),
          true);
    }
    Lease lease =
        new Lease(
            holder.task(),
            holder.attempt(),
            id.node(),
            id.component(),
            slot.version(),
            slot.generation(),
            state.incarnation(),
            releases.lastIndex());
    draft.add(new LeaseGranted(lease));
    return new LeaseVerdict.Grant(lease);
  }

  private static Optional<LeaseVerdict> underWay(
      PendingEvents draft, LeaseRequest request, Release release) {
    return slots(draft.state(), Slot.Phase.LOADING, request)
        .filter(slot -> slot.version().equals(release.version()))
        .findFirst()
        .map(slot -> new LeaseVerdict.Await(slot.generation()));
  }

  /** Unloads the idle slots, so that the request succeeds when it is repeated. */
  private LeaseVerdict makeRoom(PendingEvents draft, LeaseVerdict refusal) {
    for (Slot slot : draft.state().liveSlots()) {
      LoadDecisions.unloadIdle(draft, slot.generation(), "another version needs its slot");
    }
    return draft.state().hasAllSlotsLeased() ? LeaseVerdict.Refuse.atVersionLimit(id) : refusal;
  }

  private Optional<LeaseVerdict> barred(ComponentState state, Version version, long nowEpochMs) {
    Bundle bundle = state.bundle(version).orElse(null);
    if (bundle == null) {
      return Optional.empty();
    }
    if (bundle.phase() == Bundle.Phase.QUARANTINED) {
      return refuseLoad(
          false,
          "%s %s is quarantined: %s".formatted(id.component(), bundle.version(), bundle.detail()));
    }
    if (bundle.failures() > 0 && StoredWait.lasts(bundle.retryAtEpochMs(), nowEpochMs, retryMax)) {
      return refuseLoad(
          !bundle.lasting(),
          "%s %s failed %d times (%s) and is tried again at %s"
              .formatted(
                  id.component(),
                  bundle.version(),
                  bundle.failures(),
                  lastFailure(state, bundle),
                  Instant.ofEpochMilli(bundle.retryAtEpochMs())));
    }
    return Optional.empty();
  }

  /** The slot that failed keeps the reason; a removal overwrites the detail of its bundle. */
  private static String lastFailure(ComponentState state, Bundle bundle) {
    if (state.slots().stream().anyMatch(slot -> slot.detail().equals(bundle.detail()))) {
      return bundle.detail();
    }
    return state.slots().stream()
        .filter(slot -> slot.version().equals(bundle.version()))
        .max(Comparator.comparingLong(Slot::generation))
        .filter(slot -> slot.phase() == Slot.Phase.UNLOADED)
        .map(Slot::detail)
        .orElse(bundle.detail());
  }

  private Optional<LeaseVerdict> full(ComponentState state) {
    int live = state.liveSlots().size();
    return live >= ComponentState.MAX_LIVE_SLOTS
        ? refuse(
            true,
            "instance %s has %d slots, allowed are %d: wait until one is unloaded"
                .formatted(id, live, ComponentState.MAX_LIVE_SLOTS))
        : Optional.empty();
  }

  private static LeaseVerdict load(PendingEvents draft, LeaseRequest request, Release release) {
    long generation = order(draft, release);
    if (wantsProcess(draft.state(), request, release.version())) {
      draft.add(new SlotIsolated(generation, Isolation.PROCESS, request.suspicion()));
    }
    return new LeaseVerdict.Await(generation);
  }

  private static long order(PendingEvents draft, Release release) {
    if (!held(draft.state()).contains(release.version())) {
      draft.add(new DiscoveryStarted(release.version(), release.root(), release.logIndex()));
    }
    long generation = draft.state().generation() + 1;
    draft.add(new LoadStarted(release.version(), generation, release.root(), release.logIndex()));
    return generation;
  }

  /** Loads the release that will replace another, unless it can't be loaded now. */
  public void prepare(PendingEvents draft, Release release, long nowEpochMs) {
    ComponentState state = draft.state();
    boolean isUnderWay =
        state.slots().stream()
            .anyMatch(
                slot ->
                    slot.phase() == Slot.Phase.LOADING && slot.version().equals(release.version()));
    if (!isUnderWay
        && full(state).isEmpty()
        && barred(state, release.version(), nowEpochMs).isEmpty()) {
      var _ = order(draft, release);
    }
  }

  /** Ends a lease that its holder gives back. */
  public static void release(PendingEvents draft, Lease lease) {
    if (draft.state().leases().contains(lease)) {
      draft.add(new LeaseReleased(lease));
      LoadDecisions.unloadDrained(draft);
    } else {
      recordIfStale(draft, "release", lease);
    }
  }

  /** Whether the holder still has the lease. */
  public static boolean renew(PendingEvents draft, Lease lease) {
    boolean held = draft.state().leases().contains(lease);
    if (!held) {
      recordIfStale(draft, "renew", lease);
    }
    return held;
  }

  /** Ends a lease that was not renewed in time. */
  public static void expire(PendingEvents draft, Lease lease, long silentMs) {
    if (draft.state().leases().contains(lease)) {
      draft.add(new LeaseExpired(lease, silentMs));
      LoadDecisions.unloadDrained(draft);
    }
  }

  private static void recordIfStale(PendingEvents draft, String command, Lease lease) {
    ComponentState state = draft.state();
    long known = state.attemptOf(lease.task());
    if (lease.incarnation() < state.incarnation()) {
      draft.refuse(
          command, "incarnation", lease.incarnation(), state.incarnation(), lease.holder());
    } else if (lease.attempt() < known) {
      draft.refuse(command, "attempt", lease.attempt(), known, lease.holder());
    }
  }

  private static Optional<LeaseVerdict> refuse(boolean retryable, String reason) {
    return Optional.of(new LeaseVerdict.Refuse(reason, retryable));
  }

  private static Optional<LeaseVerdict> refuseLoad(boolean retryable, String reason) {
    return Optional.of(LeaseVerdict.Refuse.ofLoad(reason, retryable));
  }
}
