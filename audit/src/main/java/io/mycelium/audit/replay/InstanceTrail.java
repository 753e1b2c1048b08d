package io.mycelium.audit.replay;

import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.runtime.lifecycle.Bundle;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.Slot;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects, during the replay of one instance, the events that explain a slot or a task's use of
 * one. It keeps the last event of each type for each bundle and slot that the instance remembers.
 */
final class InstanceTrail implements Consumer<Recorded<ComponentEvent, ComponentState>> {
  private final @Nullable TaskId task;
  private final List<Lease> ran;
  private final Map<Version, Map<Class<?>, Entry>> bundles = new HashMap<>();
  private final Map<Long, Map<Class<?>, Entry>> slots = new HashMap<>();
  private final Map<Lease, Entry> grants = new HashMap<>();
  private final Map<Long, Entry> selected = new TreeMap<>();

  /** The loads that the task has started and that have not ended. */
  private final Map<Long, Version> loading = new HashMap<>();

  /** An event and the version that it concerns. */
  record Entry(Version version, Recorded<ComponentEvent, ComponentState> recorded) {}

  /** A trail for the instance's last state. */
  InstanceTrail() {
    this(null, List.of());
  }

  /** A trail for the use by one task, whose own events name the leases in {@code ran}. */
  InstanceTrail(@Nullable TaskId task, List<Lease> ran) {
    this.task = task;
    this.ran = ran;
  }

  @Override
  public void accept(Recorded<ComponentEvent, ComponentState> recorded) {
    switch (recorded.event()) {
      case ComponentEvent.DiscoveryStarted e -> fetch(e.version(), recorded);
      case ComponentEvent.PreheatStarted e -> fetch(e.version(), recorded);
      case ComponentEvent.DownloadStarted e -> bundle(e.version(), recorded);
      case ComponentEvent.BundleCached e -> bundle(e.version(), recorded);
      case ComponentEvent.BundleFound e -> bundle(e.version(), recorded);
      case ComponentEvent.FetchFailed e -> bundle(e.version(), recorded);
      case ComponentEvent.BundleQuarantined e -> bundle(e.version(), recorded);
      case ComponentEvent.BundleKept e -> bundle(e.version(), recorded);
      case ComponentEvent.BundleRemoved e -> bundle(e.version(), recorded);
      case ComponentEvent.ReleaseYanked e -> bundle(e.version(), recorded);
      case ComponentEvent.ReleaseAllowed e -> bundle(e.version(), recorded);
      case ComponentEvent.LoadStarted e -> load(e, recorded);
      case ComponentEvent.SlotActivated e -> loadEnded(e.generation(), recorded);
      case ComponentEvent.LoadFailed e -> loadEnded(e.generation(), recorded);
      case ComponentEvent.SlotIsolated e -> slot(e.generation(), recorded);
      case ComponentEvent.UpdateDeferred e -> slot(e.generation(), recorded);
      case ComponentEvent.DrainStarted e -> slot(e.generation(), recorded);
      case ComponentEvent.SlotUnloaded e -> slot(e.generation(), recorded);
      case ComponentEvent.SlotLeaked e -> slot(e.generation(), recorded);
      case ComponentEvent.SlotLost e -> slot(e.generation(), recorded);
      case ComponentEvent.SlotDied e -> slot(e.generation(), recorded);
      case ComponentEvent.SlotStalled e -> slot(e.generation(), recorded);
      case ComponentEvent.SlotEndedNode e -> slot(e.generation(), recorded);
      case ComponentEvent.LeaseGranted e -> granted(e.lease(), recorded);
      case ComponentEvent.LeaseReleased e -> ended(e.lease(), recorded);
      case ComponentEvent.SharedLeaseReleased e -> sharedEnded(e, recorded);
      case ComponentEvent.LeaseSuperseded e -> ended(e.lease(), recorded);
      case ComponentEvent.LeaseExpired e -> ended(e.lease(), recorded);
      case ComponentEvent.LeaseVoided e -> ended(e.lease(), recorded);
      default -> {}
    }
  }

  /** The selected events in their order, given the state after the replay. */
  List<Entry> entries(ComponentState state) {
    loading.forEach(this::select);
    if (task == null) {
      explained(state).forEach(slot -> select(slot.generation(), slot.version()));
      grants.values().forEach(this::select);
      // A bundle that was preheated, or that outlasted its slot's place in the state.
      state.bundles().stream()
          .filter(bundle -> selected.isEmpty() || bundle.equals(state.bundles().getLast()))
          .toList()
          .forEach(bundle -> select(0, bundle.version()));
    }
    return List.copyOf(selected.values());
  }

  /** The same for the bundle and the last slot of one version. */
  List<Entry> entriesOf(Version version, ComponentState state) {
    select(0, version);
    lastSlotOf(version, state).forEach(slot -> select(slot.generation(), version));
    grants.values().stream().filter(grant -> grant.version().equals(version)).forEach(this::select);
    return List.copyOf(selected.values());
  }

  /** One slot, or none if the state remembers no load of the version. */
  static List<Slot> lastSlotOf(Version version, ComponentState state) {
    return state.slots().reversed().stream()
        .filter(slot -> slot.version().equals(version))
        .limit(1)
        .toList();
  }

  /** The events that the trail holds, in their order; a new trail that gets them holds the same. */
  List<Recorded<ComponentEvent, ComponentState>> kept() {
    return Stream.of(bundles.values(), slots.values(), List.of(grants))
        .<Map<?, Entry>>flatMap(Collection::stream)
        .flatMap(entries -> entries.values().stream())
        .map(Entry::recorded)
        .sorted(Comparator.comparingLong(Recorded::index))
        .toList();
  }

  /** The slots that have not ended, or else the last one. */
  static List<Slot> explained(ComponentState state) {
    return state.liveSlots().isEmpty()
        ? state.slots().reversed().stream().limit(1).toList()
        : state.liveSlots();
  }

  private void fetch(Version version, Recorded<ComponentEvent, ComponentState> recorded) {
    ComponentState before = recorded.before();
    bundles.keySet().removeIf(known -> before.bundle(known).isEmpty());
    if (before.bundle(version).filter(is -> is.phase() == Bundle.Phase.CACHED).isEmpty()) {
      bundles.remove(version);
    }
    bundle(version, recorded);
  }

  private void bundle(Version version, Recorded<ComponentEvent, ComponentState> recorded) {
    keep(bundles.computeIfAbsent(version, _ -> new HashMap<>()), new Entry(version, recorded));
  }

  private void load(
      ComponentEvent.LoadStarted load, Recorded<ComponentEvent, ComponentState> recorded) {
    slots.keySet().removeIf(generation -> recorded.before().slot(generation).isEmpty());
    Map<Class<?>, Entry> trail = new HashMap<>();
    trail.put(load.getClass(), new Entry(load.version(), recorded));
    slots.put(load.generation(), trail);
    if (task != null && task.equals(recorded.envelope().cause().task())) {
      loading.put(load.generation(), load.version());
    }
  }

  private void loadEnded(long generation, Recorded<ComponentEvent, ComponentState> recorded) {
    slot(generation, recorded);
    Optional.ofNullable(loading.remove(generation))
        .ifPresent(version -> select(generation, version));
  }

  private void slot(long generation, Recorded<ComponentEvent, ComponentState> recorded) {
    recorded
        .before()
        .slot(generation)
        .ifPresent(
            slot ->
                keep(
                    slots.computeIfAbsent(generation, _ -> new HashMap<>()),
                    new Entry(slot.version(), recorded)));
  }

  /** The events of a version while the task holds it are part of the task's history. */
  private void keep(Map<Class<?>, Entry> trail, Entry entry) {
    trail.put(entry.recorded().event().getClass(), entry);
    if (grants.keySet().stream()
        .anyMatch(lease -> lease.task().equals(task) && lease.version().equals(entry.version()))) {
      select(entry);
    }
  }

  private void granted(Lease lease, Recorded<ComponentEvent, ComponentState> recorded) {
    Entry entry = new Entry(lease.version(), recorded);
    grants.put(lease, entry);
    if (lease.task().equals(task)) {
      select(lease.generation(), lease.version());
      select(entry);
    } else if (ran.stream().anyMatch(own -> own.mayBeUnder(lease))) {
      // The instance may be lost before it has recorded the task's lease.
      select(lease.generation(), lease.version());
    }
  }

  private void sharedEnded(
      ComponentEvent.SharedLeaseReleased end, Recorded<ComponentEvent, ComponentState> recorded) {
    ended(end.lease(), recorded);
    if (end.used().stream().anyMatch(holder -> holder.task().equals(task))) {
      select(end.lease().generation(), end.lease().version());
      select(new Entry(end.lease().version(), recorded));
    }
  }

  private void ended(Lease lease, Recorded<ComponentEvent, ComponentState> recorded) {
    grants.remove(lease);
    Entry entry = new Entry(lease.version(), recorded);
    if (lease.task().equals(task)) {
      select(entry);
    } else if (task == null) {
      slot(lease.generation(), recorded);
    }
  }

  private void select(long generation, Version version) {
    bundles.getOrDefault(version, Map.of()).values().forEach(this::select);
    slots.getOrDefault(generation, Map.of()).values().forEach(this::select);
  }

  private void select(Entry entry) {
    if (selected.size() <= StepList.MAX_STEPS) {
      selected.put(entry.recorded().envelope().sequenceNr(), entry);
    }
  }
}
