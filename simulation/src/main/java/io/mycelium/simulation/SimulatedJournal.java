package io.mycelium.simulation;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeEvent;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseEvent;
import io.mycelium.actors.release.ReleaseState;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentEvent;
import io.mycelium.actors.resident.ResidentState;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceEvent;
import io.mycelium.actors.service.ServiceState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.audit.retention.Retained;
import io.mycelium.runtime.event.Folding;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.testbed.LoggedEvent;
import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.persistence.SelectedSnapshot;

/** The event store in memory, with the state that a replay gives for each entity. */
final class SimulatedJournal {
  private static final CBORMapper CBOR = new CBORMapper();

  final Replay<TaskEvent, TaskState> tasks = new Replay<>(TaskActor.EVENTS, new TaskState.Absent());
  final Replay<ComponentEvent, ComponentState> instances =
      new Replay<>(ComponentActor.EVENTS, ComponentState.EMPTY);
  final Replay<NodeEvent, NodeState> nodes = new Replay<>(NodeActor.EVENTS, NodeState.EMPTY);
  final Replay<FleetEvent, FleetState> fleet =
      new Replay<>(FleetSupervisor.EVENTS, FleetState.EMPTY);
  final Replay<ResidentEvent, ResidentState> residents =
      new Replay<>(ResidentActor.EVENTS, ResidentState.EMPTY);
  final Replay<JobEvent, JobState> jobs = new Replay<>(JobActor.EVENTS, JobState.EMPTY);
  final Replay<ScheduleEvent, ScheduleState> schedules =
      new Replay<>(ScheduleActor.EVENTS, ScheduleState.EMPTY);
  final Replay<ServiceEvent, ServiceState> services =
      new Replay<>(ServiceActor.EVENTS, ServiceState.EMPTY);
  final Replay<ReleaseEvent, ReleaseState> releases =
      new Replay<>(ReleaseActor.EVENTS, ReleaseState.EMPTY);
  final List<LoggedEvent> log = new ArrayList<>();

  private final Map<String, Replay<?, ?>> replays =
      Map.of(
          "Task",
          tasks,
          "Component",
          instances,
          "Node",
          nodes,
          "Fleet",
          fleet,
          "Resident",
          residents,
          "Job",
          jobs,
          "Schedule",
          schedules,
          "Service",
          services,
          "Release",
          releases);

  /** The rows of each entity, by sequence number. */
  final NavigableMap<String, NavigableMap<Long, Row>> rows = new TreeMap<>();

  final NavigableMap<Long, Row> feed = new TreeMap<>();
  final Map<String, SelectedSnapshot> snapshots = new HashMap<>();
  private final Set<String> removed = new HashSet<>();
  private final World world;
  private long lastIndex;

  /** An event with its index in the feed, and the true time at which it was stored. */
  record Row(long index, long atMs, Envelope envelope) {}

  /** The failure of a call, which the entities must survive. */
  static final class StoreFault extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    StoreFault(String message) {
      super(message, null, false, false);
    }
  }

  /** The replayed states of the entities of one type, and the ids of those with open work. */
  static final class Replay<E, S extends Folding<E, S>> {
    final Map<String, S> states = new TreeMap<>();
    final NavigableSet<String> open = new TreeSet<>();
    private final EventCodec<E> codec;
    private final S empty;

    private Replay(EventCodec<E> codec, S empty) {
      this.codec = codec;
      this.empty = empty;
    }

    S of(String id) {
      return states.getOrDefault(id, empty);
    }

    private void add(String id, Payload event) {
      states.put(id, of(id).after(codec.decode(event)));
      switch (codec.openness(event)) {
        case OPENED -> open.add(id);
        case CLOSED -> open.remove(id);
        case UNCHANGED -> {}
      }
    }
  }

  SimulatedJournal(World world) {
    this.world = world;
  }

  NavigableMap<Long, Row> rowsOf(String persistenceId) {
    return rows.getOrDefault(persistenceId, Collections.emptyNavigableMap());
  }

  long highest(String persistenceId) {
    return rows.containsKey(persistenceId) ? rowsOf(persistenceId).lastKey() : 0;
  }

  /** The events for a recovery, both ends included; fails if one was removed meanwhile. */
  List<Envelope> events(String persistenceId, long from, long to) {
    List<Envelope> found =
        rowsOf(persistenceId).subMap(from, to + 1).values().stream().map(Row::envelope).toList();
    if (found.size() <= to - from) {
      throw new StoreFault("events of %s are removed".formatted(persistenceId));
    }
    return found;
  }

  boolean isOpen(String persistenceId) {
    return replayOf(persistenceId)
        .filter(replay -> replay.open.contains(Retained.nameOf(persistenceId)))
        .isPresent();
  }

  /** Removes an entity whole. The {@link #log} keeps its events until its id is used again. */
  void remove(String persistenceId) {
    rowsOf(persistenceId).values().forEach(row -> feed.remove(row.index()));
    rows.remove(persistenceId);
    snapshots.remove(persistenceId);
    replayOf(persistenceId).ifPresent(is -> is.states.remove(Retained.nameOf(persistenceId)));
    removed.add(persistenceId);
  }

  private Optional<Replay<?, ?>> replayOf(String persistenceId) {
    return Optional.ofNullable(replays.get(persistenceId.substring(0, persistenceId.indexOf('|'))));
  }

  /** Answers after the store's latency, or fails while the store is away. */
  <T> CompletableFuture<T> call(Supplier<T> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    long maxMs = world.faults.hit(Action.SLOW_STORE, "").isPresent() ? 2_000 : 10;
    world.time.afterMs(
        1 + world.time.draw(0, maxMs),
        () -> {
          try {
            failOn(Action.STORE_AWAY, "");
            answer.complete(work.get());
          } catch (StoreFault e) {
            answer.completeExceptionally(e);
          }
        });
    return answer;
  }

  /** Stores the events of one entity, all or none. */
  void append(List<Envelope> write) {
    String entity = write.getFirst().persistenceId();
    if (write.getFirst().sequenceNr() != highest(entity) + 1) {
      throw new StoreFault("a second writer of " + entity);
    }
    write.forEach(event -> failOn(Action.FAIL_WRITE, event.payload().type()));
    write.forEach(this::store);

    for (Envelope event : write) {
      if (world.faults.hit(Action.CRASH_AT_WRITE, event.payload().type()).isPresent()) {
        world.sharding.hostOf(entity).ifPresent(host -> host.exit("crashes after a write"));
      }
      failOn(Action.UNSURE_WRITE, event.payload().type());
    }
  }

  private void failOn(Action fault, String type) {
    if (world.faults.hit(fault, type).isPresent()) {
      throw new StoreFault(fault.text());
    }
  }

  private void store(Envelope event) {
    String entity = event.persistenceId();
    if (removed.remove(entity)) {
      log.removeIf(earlier -> earlier.entity().equals(entity));
    }
    Row row = new Row(++lastIndex, world.time.millis(), event);
    rows.computeIfAbsent(entity, _ -> new TreeMap<>()).put(event.sequenceNr(), row);
    feed.put(row.index(), row);
    replayOf(entity).ifPresent(replay -> replay.add(Retained.nameOf(entity), event.payload()));
    try {
      LoggedEvent logged =
          new LoggedEvent(
              row.index(),
              entity,
              event.sequenceNr(),
              event.payload().type(),
              CBOR.readTree(event.payload().bytes()));
      log.add(logged);
      world.story.stored(logged, event.digest());
      world.safety.stored(logged, event.writer());
      world.stores.stored(logged);
      world.values.stored(logged);
      world.secrets.stored(logged);
      world.reuse.stored(logged);
      world.bounds.stored(event);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
