package io.mycelium.host;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.UnloadOutcome;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.lifecycle.ComponentEvent;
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
import io.mycelium.runtime.lifecycle.PendingEvents;
import io.mycelium.runtime.lifecycle.Releases;
import io.mycelium.runtime.lifecycle.Replacing;
import io.mycelium.runtime.lifecycle.Slot;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One component in a host. It takes a node's decisions, and carries out their events. */
final class Instance {
  /** A host's state ends with it, so there is never a second incarnation. */
  private static final long INCARNATION = 1;

  private final ComponentId component;
  private final Instances host;
  private final Instances.Parts parts;
  private final Deferring deferring =
      new Deferring(InstantSource.system()::millis, System::nanoTime);
  private final Replacing replacing;

  /** By generation, until nothing of a slot is left in memory. */
  private final Map<Long, HostedSlot> slots = new TreeMap<>();

  private final Set<HostedSlot> leaks = new HashSet<>();
  private final Map<Lease, Holder> holders = new HashMap<>();
  private ComponentState state =
      ComponentState.EMPTY.after(new ComponentEvent.Registered(INCARNATION));
  private long requests;

  /** A lease on a loaded slot. */
  record Held(Instance instance, HostedSlot slot, Lease lease) {}

  Instance(ComponentId component, Instances host, Instances.Parts parts) {
    this.component = component;
    this.host = host;
    this.parts = parts;
    this.replacing = new Replacing(component, LogReleases.NONE, deferring);
  }

  /** Takes one decision, and carries out its events. */
  void decide(Consumer<PendingEvents> decision) {
    synchronized (host) {
      PendingEvents draft = new PendingEvents(state);
      decision.accept(draft);
      commit(draft);
    }
  }

  private void commit(PendingEvents draft) {
    state = draft.state();
    for (ComponentEvent event : draft.events()) {
      parts.events().tell(component, event, generation -> slot(generation).version());
      carryOut(event);
    }
  }

  private void carryOut(ComponentEvent event) {
    if (event instanceof ComponentEvent.LoadStarted(var version, long generation, var root, _)) {
      Wanted wanted =
          new Wanted(component, version, root, generation, state.conduct(version).isolation());
      HostedSlot slot =
          new HostedSlot(
              this, parts, wanted, all(each -> !isWorkingOrLoading(each), HostedSlot::halted));
      slots.put(generation, slot);
      slot.begin();
    } else if (event instanceof ComponentEvent.UnloadStarted unload) {
      slot(unload.generation()).unload();
    } else if (event instanceof ComponentEvent.DrainStarted drain) {
      holdersOf(drain.generation()).forEach(Holder::withdrawn);
    } else if (event instanceof ComponentEvent.LeaseVoided(var lease, var reason)) {
      Objects.requireNonNull(holders.remove(lease)).lost(reason);
    }
  }

  private HostedSlot slot(long generation) {
    return Objects.requireNonNull(
        slots.get(generation), "a slot is forgotten after its last event");
  }

  private boolean isWorkingOrLoading(HostedSlot slot) {
    return state
        .slot(slot.generation())
        .filter(is -> is.works() || is.phase() == Slot.Phase.LOADING)
        .isPresent();
  }

  private List<Holder> holdersOf(long generation) {
    return holders.entrySet().stream()
        .filter(each -> each.getKey().generation() == generation)
        .map(Map.Entry::getValue)
        .toList();
  }

  private CompletableFuture<?> stopped(Predicate<HostedSlot> which) {
    return all(which, HostedSlot::stopped);
  }

  private CompletableFuture<?> all(
      Predicate<HostedSlot> which, Function<HostedSlot, CompletableFuture<?>> step) {
    return CompletableFuture.allOf(
        slots.values().stream().filter(which).map(step).toArray(CompletableFuture<?>[]::new));
  }

  /** Leases a version, and waits for its load if it needs one. */
  Held acquire(Version version, Holder holder, Consumer<? super DownloadProgress> progress) {
    while (true) {
      HostedSlot loading;
      synchronized (host) {
        host.requireOpen();
        PendingEvents draft = new PendingEvents(state);
        stopWaitingForProofs(draft);
        LeaseVerdict verdict =
            rules().acquire(draft, request(version), InstantSource.system().millis());
        commit(draft);
        switch (verdict) {
          case LeaseVerdict.Grant(var lease) -> {
            holders.put(lease, holder);
            host.used(slot(lease.generation()));
            return new Held(this, slot(lease.generation()), lease);
          }
          case LeaseVerdict.Await(long generation) -> loading = slot(generation);
          case LeaseVerdict.Refuse refusal ->
              throw new HostException(
                  isWithdrawn(version) ? Reason.WITHDRAWN : Reason.LOAD_FAILED, refusal.reason());
          case LeaseVerdict.AskFirst _ ->
              throw new IllegalStateException("no slot defers a request for one version");
        }
      }
      var _ = Threads.await(loading.ready(progress), loading);
    }
  }

  private LeaseDecisions rules() {
    return new LeaseDecisions(
        new InstanceId(parts.directory().node(), component),
        parts.log().releases(),
        deferring,
        () -> false,
        Duration.ZERO);
  }

  private LeaseRequest request(Version version) {
    requests++;
    LeaseHolder holder = new LeaseHolder(new TaskId("host-" + requests), 1);
    return new LeaseRequest(
        VersionRange.exactly(version),
        new LeaseRequest.Asked(component, holder),
        INCARNATION,
        "",
        null);
  }

  private boolean isWithdrawn(Version version) {
    return parts
        .log()
        .releases()
        .exactly(component, version)
        .filter(Releases.Release::yanked)
        .isPresent();
  }

  /** Collections are rare in an application, and a load must not wait for one to free a slot. */
  private static void stopWaitingForProofs(PendingEvents draft) {
    List<Slot> live = draft.state().liveSlots();
    if (live.size() >= ComponentState.MAX_LIVE_SLOTS) {
      live.stream()
          .filter(slot -> slot.phase() == Slot.Phase.UNLOADING)
          .findFirst()
          .ifPresent(
              slot ->
                  draft.add(
                      new ComponentEvent.SlotLost(
                          slot.generation(), "stopped; the proof is still to come")));
    }
  }

  /**
   * Gives a lease back, and unloads its slot if it was the last. Completes when that has stopped.
   */
  CompletableFuture<?> release(Held held, String reason) {
    synchronized (host) {
      holders.remove(held.lease());
      decide(
          draft -> {
            LeaseDecisions.release(draft, held.lease());
            LoadDecisions.unloadIdle(draft, held.lease().generation(), reason);
          });
      return stopped(slot -> slot.equals(held.slot()) && !isWorkingOrLoading(slot));
    }
  }

  /** Asks a slot, if it wants that, whether it puts off its replacement. Blocks. */
  boolean defers(HostedSlot slot, Version next) {
    synchronized (host) {
      Deferring.Verdict verdict = verdict(slot, next);
      if (!(verdict instanceof Deferring.Verdict.Ask question && deferring.asks(question))) {
        return !(verdict instanceof Deferring.Verdict.Go);
      }
    }
    Duration answer = slot.started().component().defer(next);
    long deferMs = Collections.min(List.of(answer, Component.MAX_DEFER)).toMillis();
    synchronized (host) {
      decide(draft -> deferring.answered(draft, slot.generation(), next, deferMs));
      return verdict(slot, next) instanceof Deferring.Verdict.Wait;
    }
  }

  private Deferring.Verdict verdict(HostedSlot slot, Version next) {
    Releases.Choice.Take take =
        new Releases.Choice.Take(
            parts.log().releases().exactly(component, next).orElseThrow(), "", false);
    return state
        .slot(slot.generation())
        .map(known -> deferring.ofSlot(state, known, take))
        .orElse(new Deferring.Verdict.Go(""));
  }

  void admit(HostedSlot slot, long bytes) {
    host.admit(slot, bytes);
  }

  /** Refuses to start a release that was withdrawn during its download. */
  void requireAllowed(HostedSlot slot) {
    host.requireOpen();
    if (isWithdrawn(slot.version())) {
      throw new HostException(
          Reason.WITHDRAWN, "%s was withdrawn while it was fetched: ask again".formatted(slot));
    }
  }

  void loaded(HostedSlot slot, Isolation isolation, String why, Duration took) {
    decide(
        draft -> {
          IsolationDecisions.isolated(draft, slot.generation(), isolation, why);
          var _ =
              LoadDecisions.loaded(draft, slot.generation(), took.toMillis(), slot.memoryBytes());
          if (slot.started().component().mayDefer()) {
            deferring.mayDefer(slot.generation());
          }
          if (host.isClosed()) {
            LoadDecisions.unloadIdle(draft, slot.generation(), Instances.CLOSING);
          }
          host.loaded(slot, took);
        });
  }

  /** False if the slot is being unloaded, which then ends as usual. */
  boolean died(HostedSlot slot, String reason) {
    synchronized (host) {
      boolean works = isWorkingOrLoading(slot);
      decide(
          draft ->
              IsolationDecisions.died(draft, slot.generation(), reason, 0, _ -> Duration.ZERO));
      return works;
    }
  }

  void unloaded(HostedSlot slot, UnloadOutcome.Unloaded proof) {
    synchronized (host) {
      if (slot.hasStarted() || leaks.contains(slot)) {
        decide(
            draft -> {
              // The slot may count as ended already: as a leak, or because its proof took long.
              draft.add(
                  new ComponentEvent.SlotUnloaded(
                      slot.generation(),
                      proof.milliseconds(),
                      proof.bytes(),
                      (int) proof.collections()));
              LoadDecisions.scheduleRemoval(draft, slot.version());
            });
      }
      forget(slot);
    }
  }

  void leaked(HostedSlot slot, String path) {
    synchronized (host) {

      // Without a flag, one leak may be only a soft reference of the JDK, which the next load
      // replaces.
      boolean pilesUp = leaks.stream().anyMatch(other -> other.version().equals(slot.version()));
      leaks.add(slot);
      decide(
          draft -> {
            if (pilesUp && draft.state().slot(slot.generation()).isPresent()) {
              LoadDecisions.leaked(draft, slot.generation(), path);
            } else {
              draft.add(new ComponentEvent.SlotLeaked(slot.generation(), path));
            }
          });
    }
  }

  void forget(HostedSlot slot) {
    synchronized (host) {
      slots.remove(slot.generation());
      leaks.remove(slot);
      host.gone(slot);
    }
  }

  /** Ends the leases on yanked versions whose time is over. */
  void endOverdue() {
    decide(
        draft -> replacing.endOverdue(draft, System.nanoTime(), parts.settings().times().drain()));
  }

  /** The slots that may take memory, each with its holders. The caller has the monitor. */
  Map<HostedSlot, List<Holder>> inMemory() {
    Map<HostedSlot, List<Holder>> all = new LinkedHashMap<>();
    slots.forEach((generation, slot) -> all.put(slot, holdersOf(generation)));
    return all;
  }

  /**
   * Ends all loads, and unloads the slots without a lease. Completes when all slots have stopped.
   */
  CompletableFuture<?> close() {
    synchronized (host) {
      slots.values().forEach(HostedSlot::interrupt);
      decide(
          draft ->
              state
                  .liveSlots()
                  .forEach(
                      slot ->
                          LoadDecisions.unloadIdle(draft, slot.generation(), Instances.CLOSING)));
      return stopped(_ -> true);
    }
  }

  /** Unloads the slots whose calls do not end. */
  void voidLeases() {
    decide(
        draft -> {
          state
              .leases()
              .forEach(
                  lease -> draft.add(new ComponentEvent.LeaseVoided(lease, Instances.CLOSING)));
          state
              .liveSlots()
              .forEach(
                  slot -> LoadDecisions.unloadIdle(draft, slot.generation(), Instances.CLOSING));
          LoadDecisions.unloadDrained(draft);
        });
  }

  /** The caller has the monitor. */
  Stream<HostDescription.Slot> describeSlots() {
    return state.slots().stream()
        .map(
            slot ->
                new HostDescription.Slot(
                    component.value(),
                    slot.version().toString(),
                    slot.phase().name(),
                    slot.detail(),
                    slot.isolation().text(),
                    holdersOf(slot.generation()).stream().mapToInt(Holder::users).sum(),
                    slots.containsKey(slot.generation())
                        ? slot(slot.generation()).memoryBytes()
                        : 0));
  }

  /** The caller has the monitor. */
  Stream<HostDescription.Bundle> describeBundles() {
    return state.bundles().stream()
        .map(
            bundle ->
                new HostDescription.Bundle(
                    component.value(),
                    bundle.version().toString(),
                    bundle.phase().name(),
                    bundle.detail()));
  }
}
