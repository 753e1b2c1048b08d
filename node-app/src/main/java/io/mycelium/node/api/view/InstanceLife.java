package io.mycelium.node.api.view;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.api.Version;
import io.mycelium.fleet.routes.ViewsApi.LeaseCount;
import io.mycelium.fleet.routes.ViewsApi.Life;
import io.mycelium.fleet.routes.ViewsApi.LifeStage;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The stages and the leases of a component on one node, folded from its last events. */
final class InstanceLife {
  private static final int MAX_EVENTS = 2_000;

  /** The things that are in one stage at a time. */
  private sealed interface Subject {
    record Bundle(Version version) implements Subject {}

    record Retention(Version version) implements Subject {}

    record Slot(long generation) implements Subject {}
  }

  private final Map<Subject, LifeStage> open = new LinkedHashMap<>();
  private final List<LifeStage> ended = new ArrayList<>();
  private final Set<Lease> leases = new HashSet<>();
  private final List<LeaseCount> counts = new ArrayList<>();

  static Life read(JournalReader journal, InstanceId instance) {
    List<StoredRow> rows = lastEvents(journal, ComponentActor.KEY.name() + "|" + instance);
    InstanceLife life = new InstanceLife();
    Deque<Instant> stops =
        lastEvents(journal, NodeActor.KEY.name() + "|" + instance.node().value()).stream()
            .map(StoredRow::envelope)
            .filter(each -> NodeActor.EVENTS.decode(each.payload()) instanceof NodeEvent.Stopping)
            .map(each -> each.time().wall())
            .collect(Collectors.toCollection(ArrayDeque::new));
    for (StoredRow row : rows) {
      Envelope envelope = row.envelope();
      while (!stops.isEmpty() && stops.getFirst().isBefore(envelope.time().wall())) {
        life.endSlots(stops.removeFirst());
      }
      life.add(ComponentActor.EVENTS.decode(envelope.payload()), envelope.time().wall());
    }
    stops.forEach(life::endSlots);
    return life.shown(!rows.isEmpty() && rows.getFirst().sequenceNr() > 1);
  }

  private static List<StoredRow> lastEvents(JournalReader journal, String entity) {
    return EntityClient.reading(
        () -> {
          long last = journal.last(entity).map(StoredRow::sequenceNr).orElse(1L);
          return journal.events(entity, Math.max(1, last - MAX_EVENTS + 1), last, MAX_EVENTS);
        });
  }

  Life shown(boolean isCut) {
    return new Life(
        isCut, Stream.concat(ended.stream(), open.values().stream()).toList(), List.copyOf(counts));
  }

  void add(ComponentEvent event, Instant time) {
    int before = leases.size();
    onDisk(event, time);
    inMemory(event, time);
    count(event);
    if (leases.size() != before) {
      counts.add(new LeaseCount(time, leases.size()));
    }
  }

  private void onDisk(ComponentEvent event, Instant time) {
    switch (event) {
      case ComponentEvent.DownloadStarted is ->
          begin(new Subject.Bundle(is.version()), "downloading", is.version(), time);
      case ComponentEvent.BundleCached is ->
          begin(new Subject.Bundle(is.version()), "cached", is.version(), time);
      case ComponentEvent.BundleFound is ->
          begin(new Subject.Bundle(is.version()), "cached", is.version(), time);
      case ComponentEvent.RemovalScheduled is ->
          begin(new Subject.Retention(is.version()), "retained", is.version(), time);
      case ComponentEvent.LoadStarted is -> end(new Subject.Retention(is.version()), time);
      case ComponentEvent.FetchFailed is -> leaveDisk(is.version(), time);
      case ComponentEvent.BundleQuarantined is -> leaveDisk(is.version(), time);
      case ComponentEvent.BundleRemoved is -> leaveDisk(is.version(), time);
      default -> {}
    }
  }

  private void leaveDisk(Version version, Instant time) {
    end(new Subject.Bundle(version), time);
    end(new Subject.Retention(version), time);
  }

  private void inMemory(ComponentEvent event, Instant time) {
    switch (event) {
      case ComponentEvent.LoadStarted is ->
          begin(new Subject.Slot(is.generation()), "loading", is.version(), time);
      case ComponentEvent.SlotActivated is -> advance(is.generation(), "loaded", time);
      case ComponentEvent.UnloadStarted is -> advance(is.generation(), "unloading", time);
      case ComponentEvent.LoadFailed is -> end(new Subject.Slot(is.generation()), time);
      case ComponentEvent.SlotUnloaded is -> end(new Subject.Slot(is.generation()), time);
      case ComponentEvent.SlotLeaked is -> end(new Subject.Slot(is.generation()), time);
      case ComponentEvent.SlotLost is -> end(new Subject.Slot(is.generation()), time);
      case ComponentEvent.SlotDied is -> end(new Subject.Slot(is.generation()), time);
      case ComponentEvent.Incarnated _, ComponentEvent.NodeLost _ -> {
        endSlots(time);
        leases.clear();
      }
      default -> {}
    }
  }

  private void endSlots(Instant time) {
    open.keySet().stream()
        .filter(Subject.Slot.class::isInstance)
        .toList()
        .forEach(slot -> end(slot, time));
  }

  private void count(ComponentEvent event) {
    switch (event) {
      case ComponentEvent.LeaseGranted is -> leases.add(is.lease());
      case ComponentEvent.LeaseReleased is -> leases.remove(is.lease());
      case ComponentEvent.SharedLeaseReleased is -> leases.remove(is.lease());
      case ComponentEvent.LeaseSuperseded is -> leases.remove(is.lease());
      case ComponentEvent.LeaseExpired is -> leases.remove(is.lease());
      case ComponentEvent.LeaseVoided is -> leases.remove(is.lease());
      default -> {}
    }
  }

  private void advance(long generation, String stage, Instant time) {
    LifeStage before = open.get(new Subject.Slot(generation));
    if (before != null) {
      begin(new Subject.Slot(generation), stage, Version.parse(before.version()), time);
    }
  }

  private void begin(Subject subject, String stage, Version version, Instant time) {
    end(subject, time);
    open.put(subject, new LifeStage(stage, version.toString(), time, null));
  }

  private void end(Subject subject, Instant time) {
    LifeStage stage = open.remove(subject);
    if (stage != null) {
      ended.add(new LifeStage(stage.stage(), stage.version(), stage.from(), time));
    }
  }
}
