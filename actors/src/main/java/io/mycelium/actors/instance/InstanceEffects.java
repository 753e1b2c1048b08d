package io.mycelium.actors.instance;

import io.mycelium.actors.event.Decision;
import io.mycelium.actors.wording.StoredCode;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.CachedVersion;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseExpired;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseGranted;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseReleased;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseSuperseded;
import io.mycelium.runtime.lifecycle.ComponentEvent.LeaseVoided;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Deferring;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.IsolationDecisions;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseDecisions;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import io.mycelium.runtime.lifecycle.LoadDecisions;
import io.mycelium.runtime.lifecycle.LoadStage;
import io.mycelium.runtime.lifecycle.PendingEvents;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.lifecycle.Replacing;
import io.mycelium.runtime.lifecycle.Slot;
import io.mycelium.runtime.lifecycle.Timestamps;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The effects of an instance's stored events: commands to the node agent, replies, and notices to
 * lease holders. Its state is in memory only, and is rebuilt from the inventory and renewals.
 */
final class InstanceEffects {
  /** How often open orders are repeated, since they or their reports may be lost. */
  private static final Duration REPEAT_EVERY = Duration.ofSeconds(10);

  /** The same for removals, each of which makes the agent look at the disk. */
  private static final Duration REPEAT_REMOVAL_EVERY = Duration.ofMinutes(1);

  private final InstanceId id;
  private final Supplier<ComponentSettings> settings;
  private final ComponentPorts ports;
  private final ActorRef<AgentReport> self;
  private final LongSupplier writer;
  private final Waiting waiting = new Waiting();
  private final Map<Long, ActorRef<RunnerCommand>> runners = new HashMap<>();
  private final Replacing replacing;
  private final Deferring deferring;
  private final Timestamps<Lease> heard = new Timestamps<>();
  private final Timestamps<Lease> heardHolder = new Timestamps<>();
  private final Timestamps<Long> idle = new Timestamps<>();
  private final Timestamps<Long> working = new Timestamps<>();
  private final Timestamps<Long> ordered = new Timestamps<>();
  private final Timestamps<Version> fetching = new Timestamps<>();
  private final Timestamps<Version> removing = new Timestamps<>();

  InstanceEffects(
      InstanceId id,
      Supplier<ComponentSettings> settings,
      ComponentPorts ports,
      ActorRef<AgentReport> self,
      LongSupplier writer,
      Deferring deferring) {
    this.id = id;
    this.settings = settings;
    this.ports = ports;
    this.self = self;
    this.writer = writer;
    this.deferring = deferring;
    this.replacing = new Replacing(id.component(), ports.releases(), deferring);
  }

  /** Stores the drafted events, and then carries them out. */
  Decision.Proceed<ComponentEvent, ComponentState> persist(PendingEvents draft) {
    List<ComponentEvent> events = draft.events();
    return Decision.<ComponentEvent, ComponentState>persistAll(events)
        .thenRun(after -> carryOut(events, after));
  }

  Waiting waiting() {
    return waiting;
  }

  /**
   * Gives every lease its full time again: while the node is unavailable, and after a recovery,
   * also one caused by a failed write, since the holders may have had to recover too.
   */
  void startWatching(ComponentState state) {
    heard.clear();
    heard.retain(state.leases(), ports.nanos().getAsLong());
  }

  void heard(Lease lease) {
    heard.mark(lease, ports.nanos().getAsLong());
  }

  /** Records the renewal of a lease. */
  void renewed(ComponentCommand.Renew renew, ComponentState state) {
    Lease lease = renew.lease();
    heard(lease);
    long now = ports.nanos().getAsLong();
    if (renew.range() != null) {
      heardHolder.mark(lease, now);
      replacing.asked(lease, renew.range());
    }
    // A runner also renews the lease of an attempt that its task has given up unnoticed.
    if (replacing.isOutdated(state, lease, this::ask)
        || heardHolder.nanos(lease, now) > settings.get().leaseTtl().toNanos()) {
      ports.holders().outdated(lease);
    }
  }

  /** Stops an attempt that runs without its lease. */
  void stopAttempt(Lease lease) {
    ActorRef<RunnerCommand> runner = runners.get(lease.generation());
    if (runner != null) {
      ports
          .hands()
          .runner(lease, runner)
          .tell(new RunnerCommand.Cancel(lease.task(), lease.attempt()));
    }
  }

  /** Stops an attempt with a report; there is none while the slot unloads or its node is away. */
  void stop(ComponentCommand.StopAttempt order, ComponentState state) {
    Lease lease = order.lease();
    ActorRef<RunnerCommand> runner = runners.get(lease.generation());
    if (state.slot(lease.generation()).filter(slot -> !slot.phase().isFinal()).isEmpty()) {
      order.replyTo().tell(new RunnerReport.NotRunning(lease.task(), lease.attempt()));
    } else if (runner != null) {
      stopAttempt(lease);
      ports
          .hands()
          .runner(lease, runner)
          .tell(new RunnerCommand.Watch(lease.task(), lease.attempt(), order.replyTo()));
    }
  }

  void works(long generation, ActorRef<RunnerCommand> runner) {
    runners.put(generation, runner);
  }

  /** Carries out the effects of the events, in their order. */
  void carryOut(List<ComponentEvent> events, ComponentState state) {
    events.forEach(event -> carryOut(event, state));
    if (!events.isEmpty()) {
      boolean retryable =
          events.stream()
              .noneMatch(event -> event instanceof ComponentEvent.LoadFailed is && !is.retryable());
      refuseAbandoned(state, retryable);
      runners.keySet().removeIf(of -> state.slot(of).map(is -> is.phase().isFinal()).orElse(true));
    }
  }

  private void carryOut(ComponentEvent event, ComponentState state) {
    switch (event) {
      case ComponentEvent.LoadStarted load -> ensure(load, state);
      case ComponentEvent.UnloadStarted(long generation, var reason) -> unload(generation);
      case ComponentEvent.RemovalScheduled(var version, var root) -> remove(version, root);
      case ComponentEvent.SlotDied died -> {
        redriveRemoval(state);
        observed(died.version(), false, null, "died: " + died.reason());
      }
      case ComponentEvent.LoadFailed failed -> {
        // A failed load may have left a bundle that nothing will use.
        redriveRemoval(state);
        // A failure caused by this node alone does not count against the release.
        boolean passes = failed.stage() == LoadStage.LOAD && failed.retryable();
        if (!passes && !LoadDecisions.isOfNode(failed.stage(), failed.reason())) {
          observed(failed.version(), false, null, "load: " + failed.reason());
        }
      }
      case LeaseGranted(var lease) -> {
        heard(lease);
        hold(lease.generation(), state);
        if (!lease.holder().isShared()) {
          observed(lease.version(), true, lease.holder(), "lease granted");
        }
      }
      case ComponentEvent.SharedLeaseReleased(var lease, var used) -> {
        released(lease, state);
        used.forEach(holder -> observed(lease.version(), true, holder, "lease granted"));
      }
      case LeaseReleased(var lease) -> released(lease, state);
      case LeaseSuperseded(var lease, long byAttempt) ->
          ended(lease, state, "superseded by attempt %d".formatted(byAttempt));
      case LeaseExpired(var lease, long silentMs) ->
          ended(lease, state, "its holder did not renew it for %d ms".formatted(silentMs));
      case LeaseVoided(var lease, var reason) -> ended(lease, state, reason);
      case ComponentEvent.Registered ignored -> {}
      case ComponentEvent.Unregistered ignored -> {}
      case ComponentEvent.DiscoveryStarted ignored -> {}
      case ComponentEvent.PreheatStarted(var version, var root, long logIndex) ->
          fetch(version, root);
      case ComponentEvent.DownloadStarted ignored -> {}
      case ComponentEvent.VerificationStarted ignored -> {}
      case ComponentEvent.BundleCached ignored -> {}
      case ComponentEvent.BundleFound ignored -> {}
      case ComponentEvent.FetchFailed ignored -> {}
      case ComponentEvent.BundleQuarantined ignored -> {}
      case ComponentEvent.BundleKept ignored -> {}
      case ComponentEvent.BundleRemoved ignored -> {}
      case ComponentEvent.ReleaseYanked ignored -> {}
      case ComponentEvent.ReleaseAllowed ignored -> {}
      case ComponentEvent.SlotActivated(long generation, long durationMs, long memoryBytes) ->
          idle.mark(generation, ports.nanos().getAsLong());
      case ComponentEvent.UpdateDeferred ignored -> {}
      case ComponentEvent.DrainStarted ignored -> {}
      case ComponentEvent.SlotUnloaded ignored -> {}
      case ComponentEvent.SlotLeaked(long generation, var path) ->
          state
              .slot(generation)
              .ifPresent(slot -> observed(slot.version(), false, null, "leaked: " + path));
      case ComponentEvent.SlotLost ignored -> {}
      case ComponentEvent.SlotIsolated ignored -> {}
      case ComponentEvent.SlotStalled ignored -> {}
      case ComponentEvent.SlotEndedNode(var version, long generation, var evidence) ->
          observed(version, false, null, "terminated its node: " + evidence);
      case ComponentEvent.SlotProven ignored -> {}
      case ComponentEvent.IsolationRaised ignored -> {}
      case ComponentEvent.Incarnated ignored -> {}
      case ComponentEvent.NodeLost ignored -> {}
      case ComponentEvent.StaleRefused ignored -> {}
    }
  }

  /** A node reports only its own observations, so there is none for an instance of another node. */
  private void observed(
      Version version, boolean passed, @Nullable LeaseHolder holder, String detail) {
    if (ports.hands().isOn(id.node())) {
      ports.releases().observed(id.component(), version, passed, holder, detail);
    }
  }

  private void ended(Lease lease, ComponentState state, String reason) {
    released(lease, state);
    lost(lease, state, reason);
  }

  /** Tells the holder of a lease that it has ended. */
  void lost(Lease lease, ComponentState state, String reason) {
    if (lease.holder().isShared()) {
      return;
    }
    if (state.hasEndedUnder(lease)) {
      ports.holders().lostWithNode(lease, reason);
    } else {
      ports.holders().lost(lease, reason);
    }
  }

  private void released(Lease lease, ComponentState state) {
    idle.mark(lease.generation(), ports.nanos().getAsLong());
    hold(lease.generation(), state);
  }

  private void hold(long generation, ComponentState state) {
    tellHands(
        new AgentCommand.Hold(
            id.component(), generation, state.refCount(generation), writer.getAsLong(), self));
  }

  private void ensure(ComponentEvent.LoadStarted load, ComponentState state) {
    tellHands(
        new AgentCommand.Ensure(
            id.component(),
            load.version(),
            load.root(),
            load.generation(),
            state
                .slot(load.generation())
                .map(Slot::isolation)
                .filter(isolation -> isolation != Isolation.LAYER)
                .orElse(state.conduct(load.version()).isolation()),
            writer.getAsLong(),
            self));
  }

  private void fetch(Version version, Digest root) {
    tellHands(new AgentCommand.Fetch(id.component(), version, root, writer.getAsLong(), self));
  }

  void unload(long generation) {
    tellHands(
        new AgentCommand.Unload(
            id.component(), generation, settings.get().unloadDeadline(), writer.getAsLong(), self));
  }

  private void tellHands(AgentCommand order) {
    if (ports.hands().isOn(id.node())) {
      ports.hands().tell(order);
    }
  }

  /** Answers a request as it was decided. */
  void answer(LeaseVerdict verdict, LeaseRequest request, ActorRef<LeaseReply> replyTo) {
    switch (verdict) {
      case LeaseVerdict.Grant(var lease) -> {
        replacing.asked(lease, request.range());
        ActorRef<RunnerCommand> runner = runners.get(lease.generation());
        replyTo.tell(
            runner == null
                ? new LeaseReply.Refused(
                    request.asked(),
                    "the runner of generation %d is not known yet".formatted(lease.generation()),
                    true)
                : new LeaseReply.Granted(lease, runner));
      }
      case LeaseVerdict.Await(long generation) -> {
        waiting.add(new Waiting.Entry(request, generation, replyTo));
        replyTo.tell(LeaseReply.Preparing.of(request.asked(), "loading generation " + generation));
      }
      case LeaseVerdict.AskFirst(var question) -> {
        ask(question);
        replyTo.tell(
            LeaseReply.Preparing.of(
                request.asked(),
                "asking %s whether it can be replaced by %s"
                    .formatted(question.slot().version(), question.to())));
      }
      case LeaseVerdict.Refuse(var reason, boolean retryable, var kind, boolean versionLimit) ->
          replyTo.tell(
              new LeaseReply.Refused(request.asked(), reason, retryable, kind, versionLimit));
    }
  }

  private void ask(Deferring.Verdict.Ask question) {
    if (deferring.asks(question)) {
      tellHands(
          new AgentCommand.AskDefer(
              id.component(),
              question.slot().generation(),
              question.to(),
              writer.getAsLong(),
              self));
    }
  }

  private void refuseAbandoned(ComponentState state, boolean retryable) {
    for (Waiting.Entry entry : waiting.takeAbandoned(state)) {
      String reason =
          state.slot(entry.generation()).map(Slot::detail).orElse("the load was abandoned");
      // A paused program can't move to a node with more memory, so its task asks again.
      boolean again = retryable || entry.request().adopted() != null;
      entry.replyTo().tell(new LeaseReply.Refused(entry.request().asked(), reason, again));
    }
  }

  void refuseAll(String reason) {
    waiting
        .takeAbandoned(ComponentState.EMPTY)
        .forEach(
            entry ->
                entry
                    .replyTo()
                    .tell(new LeaseReply.Refused(entry.request().asked(), reason, true)));
  }

  /** Notifies again the holders of the leases that ended with the node's last restart or loss. */
  void tellVoided(ComponentState state) {
    state.voided().forEach(lease -> lost(lease, state, "its slot is gone"));
  }

  /** Ends the leases whose holders were silent for too long, unless a renewal waits. */
  void expireSilent(PendingEvents draft, Predicate<Lease> renewalWaits) {
    long now = ports.nanos().getAsLong();
    List<Lease> live = draft.state().leases();
    heard.retain(live, now);
    heardHolder.retain(live, now);
    for (Lease lease : live) {
      long silent = heard.nanos(lease, now);
      if (silent > settings.get().leaseTtl().toNanos() && !renewalWaits.test(lease)) {
        LeaseDecisions.expire(draft, lease, silent / 1_000_000);
      }
    }
  }

  /**
   * Drains the replaced slots, and ends those that have drained for too long.
   *
   * @param load loads a release that nobody has asked for
   */
  void replace(PendingEvents draft, Consumer<Releases.Release> load) {
    replacing.drainReplaced(draft, load, this::ask);
    replacing.endOverdue(draft, ports.nanos().getAsLong(), settings.get().drainDeadline());
  }

  /** Records the slots that have run for longer than the longest retry delay. */
  void prove(PendingEvents draft) {
    long now = ports.nanos().getAsLong();
    List<Slot> live = draft.state().liveSlots().stream().filter(Slot::works).toList();
    working.retain(live.stream().map(Slot::generation).toList(), now);
    live.forEach(
        slot ->
            IsolationDecisions.works(
                draft,
                slot,
                working.nanos(slot.generation(), now) / 1_000_000,
                settings.get().retryMax()));
  }

  /** Unloads the slots that have had no lease for the idle grace period. */
  void unloadIdle(PendingEvents draft) {
    long now = ports.nanos().getAsLong();
    List<Long> unused =
        draft.state().slots().stream()
            .filter(slot -> slot.phase() == Slot.Phase.ACTIVE)
            .map(Slot::generation)
            .filter(generation -> draft.state().refCount(generation) == 0)
            .toList();
    idle.retain(unused, now);
    unused.stream()
        .filter(generation -> idle.nanos(generation, now) >= settings.get().idleGrace().toNanos())
        .forEach(generation -> LoadDecisions.unloadIdle(draft, generation, StoredCode.IDLE.text()));
  }

  /**
   * Resends the open commands, and unloads or removes the slots and bundles that the state does not
   * account for.
   */
  void driveAgain(ComponentState state, Set<Long> loaded, List<CachedVersion> holdings) {
    state.liveSlots().forEach(slot -> order(slot, state));
    Preheating.open(state).forEach(bundle -> fetch(bundle.version(), bundle.root()));
    Reconciling.orphans(state, loaded).forEach(this::unload);
    holdings.stream()
        .filter(holding -> state.bundle(holding.version()).isEmpty())
        .forEach(forgotten -> remove(forgotten.version(), forgotten.root()));
    redriveRemoval(state);
  }

  /** Repeats each open order whose time has come. */
  void repeatOrders(ComponentState state) {
    long now = ports.nanos().getAsLong();
    ordered
        .due(state.liveSlots(), Slot::generation, REPEAT_EVERY, now)
        .forEach(slot -> order(slot, state));
    fetching
        .due(Preheating.open(state), Bundle::version, REPEAT_EVERY, now)
        .forEach(bundle -> fetch(bundle.version(), bundle.root()));
    removing
        .due(LoadDecisions.removable(state), Bundle::version, REPEAT_REMOVAL_EVERY, now)
        .forEach(bundle -> remove(bundle.version(), bundle.root()));
  }

  private void order(Slot slot, ComponentState state) {
    if (slot.phase() == Slot.Phase.LOADING) {
      ensure(
          new ComponentEvent.LoadStarted(
              slot.version(), slot.generation(), slot.root(), slot.logIndex()),
          state);
    } else if (slot.phase() == Slot.Phase.UNLOADING) {
      unload(slot.generation());
    } else {
      hold(slot.generation(), state);
    }
  }

  private void redriveRemoval(ComponentState state) {
    LoadDecisions.removable(state).forEach(bundle -> remove(bundle.version(), bundle.root()));
  }

  private void remove(Version version, Digest root) {
    tellHands(new AgentCommand.Remove(id.component(), version, root, writer.getAsLong(), self));
  }
}
