package io.mycelium.node.api.view;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.audit.saved.Fold;
import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.ViewsApi.NodeLoss;
import io.mycelium.fleet.routes.ViewsApi.TimelinePeriod;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every recent state of the nodes, instances and tasks, by time. When it is full it forgets the
 * oldest states, which moves its horizon. Not thread-safe.
 */
final class TimelineIndex implements Fold {
  private static final int SEGMENTS = 50;
  private static final int MAX_LOSSES = 100;
  private static final int BUCKETS = 120;

  private static final EventCodec<FleetState> FLEET = EventCodec.of(FleetState.class);
  private static final EventCodec<NodeState> NODE = EventCodec.of(NodeState.class);
  private static final EventCodec<ComponentState> INSTANCE = EventCodec.of(ComponentState.class);

  private final long segmentWeight;
  private final JournalReader journal;
  private final Map<String, Track<NodeState>> nodes = new HashMap<>();
  private final Map<String, ComponentState> instanceStates = new HashMap<>();
  private final Map<String, Track<Held>> instances = new HashMap<>();
  private final Map<String, Track<TaskLine>> tasks = new HashMap<>();
  private final NavigableMap<Long, Track<TaskLine>> tasksInOrder = new TreeMap<>();
  private final Deque<NodeLoss> losses = new ArrayDeque<>();
  private final Deque<Long> segmentEndsMs = new ArrayDeque<>();

  /** The sequence numbers of the bases; not saved, since a copy is past all of them. */
  private final Map<String, Long> bases = new HashMap<>();

  private Track<FleetState> fleet = new Track<>(0, FleetState.EMPTY);
  private long weight;
  private long beginsMs = Long.MAX_VALUE;
  private long horizonMs;
  private long events;

  /** The state of an instance without its leases, which many steps share, and their number. */
  private record Held(ComponentState shape, int leases) {}

  /**
   * An empty index.
   *
   * @param capacity in units of about 80 bytes, which is one ordinary event
   */
  TimelineIndex(long capacity, JournalReader journal) {
    this.segmentWeight = capacity / SEGMENTS;
    this.journal = journal;
  }

  @Override
  public void add(StoredRow row) {
    events++;
    if (!row.isSealed()) {
      return;
    }
    Envelope envelope = row.envelope();
    long timeMs = envelope.time().wallMs();
    beginsMs = Math.min(beginsMs, timeMs);
    int bar = row.persistenceId().indexOf('|');
    String type = row.persistenceId().substring(0, Math.max(0, bar));
    String id = row.persistenceId().substring(bar + 1);
    if (isInBase(row, id)) {
      return;
    }
    if (type.equals(TaskActor.KEY.name())) {
      addTask(id, row, envelope);
    } else if (type.equals(ComponentActor.KEY.name())) {
      addInstance(id, envelope);
    } else if (type.equals(NodeActor.KEY.name())) {
      Track<NodeState> node = nodes.computeIfAbsent(id, _ -> new Track<>(0, NodeState.EMPTY));
      node.add(timeMs, node.last().after(NodeActor.EVENTS.decode(envelope.payload())));
      weight += 4;
    } else if (type.equals(FleetSupervisor.KEY.name())) {
      addFleet(envelope);
    }
    if (weight >= segmentWeight) {
      weight = 0;
      segmentEndsMs.add(timeMs);
      if (segmentEndsMs.size() > SEGMENTS) {
        dropBefore(segmentEndsMs.remove());
      }
    }
  }

  /** Whether an event is part of its entity's base, at which the entity's states then begin. */
  private boolean isInBase(StoredRow row, String id) {
    String entity = row.persistenceId();
    if (row.sequenceNr() == 1) {
      if (Retained.is(ComponentActor.KEY, entity)) {
        ComponentState state = base(Retained.INSTANCE.start(journal, entity));
        instanceStates.put(id, RecordedViews.withoutAttempts(state, true));
        Held held = new Held(RecordedViews.withoutAttempts(state, false), state.leases().size());
        instances.put(id, new Track<>(0, held));
      } else if (Retained.is(NodeActor.KEY, entity)) {
        nodes.put(id, new Track<>(0, base(Retained.NODE.start(journal, entity))));
      } else if (Retained.is(FleetSupervisor.KEY, entity)) {
        fleet = new Track<>(0, base(Retained.FLEET.start(journal, entity)));
      }
    }
    return row.sequenceNr() <= bases.getOrDefault(entity, 0L);
  }

  private <S> S base(Audited<S> start) {
    if (start.sequenceNr() > 0) {
      bases.put(start.persistenceId(), start.sequenceNr());
      horizonMs = Math.max(horizonMs, start.time().wallMs());
    }
    return start.state();
  }

  /** Starts the index at this time. Earlier events are sealed, so only a replay can read them. */
  TimelineIndex from(long timeMs) {
    horizonMs = Math.max(horizonMs, timeMs);
    return this;
  }

  private void addTask(String id, StoredRow row, Envelope envelope) {
    Track<TaskLine> track = tasks.get(id);
    // A task that was dropped comes back when it is retried.
    TaskLine before = track != null ? track.last() : TaskLine.before(journal, row).orElse(null);
    TaskLine line = TaskLine.next(before, row.ordering(), envelope).orElse(null);
    if (line == null || line.equals(before)) {
      return;
    }
    if (track == null) {
      TaskLine first = before == null ? line : before;
      track = new Track<>(first.changedMs(), first);
      tasks.put(line.task(), track);
      tasksInOrder.put(line.submission().index(), track);
    }
    track.add(line.changedMs(), line);
    weight += 1 + line.reason().length() / 80;
  }

  private void addInstance(String id, Envelope envelope) {
    ComponentState state =
        instanceStates
            .getOrDefault(id, ComponentState.EMPTY)
            .after(ComponentActor.EVENTS.decode(envelope.payload()));
    instanceStates.put(id, RecordedViews.withoutAttempts(state, true));
    Track<Held> track =
        instances.computeIfAbsent(id, _ -> new Track<>(0, new Held(ComponentState.EMPTY, 0)));
    ComponentState shape = RecordedViews.withoutAttempts(state, false);
    boolean same = shape.equals(track.last().shape());
    track.add(
        envelope.time().wallMs(),
        new Held(same ? track.last().shape() : shape, state.leases().size()));
    weight += same ? 1 : 6;
  }

  private void addFleet(Envelope envelope) {
    FleetEvent event = FleetSupervisor.EVENTS.decode(envelope.payload());
    fleet.add(envelope.time().wallMs(), fleet.last().after(event));
    weight += 4 + fleet.last().nodes().size() / 4;
    if (event instanceof FleetEvent.NodeLost lost) {
      losses.add(new NodeLoss(lost.node().value(), envelope.time().wall()));
      if (losses.size() > MAX_LOSSES) {
        losses.remove();
      }
    }
  }

  private void dropBefore(long timeMs) {
    horizonMs = Math.max(horizonMs, timeMs);
    for (var tracks : List.of(tasks.values(), tasksInOrder.values())) {
      tracks.removeIf(task -> task.last().hasEnded() && task.last().changedMs() < horizonMs);
    }
    tracks().forEach(track -> track.dropBefore(horizonMs));
    dropForgottenNodes();
  }

  /** Drops the nodes that the fleet had forgotten by the horizon, with their instances. */
  private void dropForgottenNodes() {
    Set<String> gone = new HashSet<>();
    nodes.forEach(
        (id, node) -> {
          if (node.last().lost() && node.lastChangeMs() < horizonMs) {
            gone.add(id);
          }
        });
    members(horizonMs).keySet().forEach(listed -> gone.remove(listed.value()));
    fleet.last().nodes().keySet().forEach(listed -> gone.remove(listed.value()));
    nodes.keySet().removeAll(gone);
    instanceStates
        .entrySet()
        .removeIf(
            entry ->
                gone.contains(InstanceId.parse(entry.getKey()).node().value())
                    && !entry.getValue().busy());
    instances.keySet().retainAll(instanceStates.keySet());
  }

  private Stream<Track<?>> tracks() {
    return Stream.<Collection<? extends Track<?>>>of(
            List.of(fleet), nodes.values(), instances.values(), tasksInOrder.values())
        .flatMap(Collection::stream);
  }

  /** The number of the events that were added. */
  long events() {
    return events;
  }

  /** The earliest time that the index answers for; 0 while it has forgotten nothing. */
  long horizonMs() {
    return horizonMs;
  }

  /** The period from the first event to now, with its losses of nodes and its changes. */
  TimelinePeriod period(long nowMs) {
    long fromMs = Math.min(beginsMs, nowMs);
    int[] changes = new int[BUCKETS];
    tracks().forEach(track -> track.countChanges(Math.max(fromMs, 1), nowMs, changes));
    return new TimelinePeriod(
        Instant.ofEpochMilli(fromMs),
        Instant.ofEpochMilli(nowMs),
        IntStream.of(changes).boxed().toList(),
        List.copyOf(losses));
  }

  List<Resource> nodes(long timeMs) {
    List<Resource> shown = new ArrayList<>();
    members(timeMs)
        .forEach((id, node) -> shown.add(RecordedViews.node(id, node, node(id, timeMs))));
    return shown;
  }

  /** The instances at a time. Their slots name no lease holders. */
  List<Resource> instances(long timeMs) {
    List<Resource> shown = new ArrayList<>();
    for (NodeId node : members(timeMs).keySet()) {
      for (ComponentId component : node(node, timeMs).instances()) {
        InstanceId id = new InstanceId(node, component);
        Held held = at(instances.get(id.toString()), timeMs, new Held(ComponentState.EMPTY, 0));
        shown.add(RecordedViews.instance(id, held.shape(), held.leases()));
      }
    }
    return shown;
  }

  /** The tasks at a time, in the order of their submission. */
  List<TaskLine> tasks(long timeMs) {
    List<TaskLine> lines = new ArrayList<>();
    for (Track<TaskLine> task : tasksInOrder.values()) {
      TaskLine line = task.at(timeMs);
      if (line != null) {
        lines.add(line);
      }
    }
    return lines;
  }

  private Map<NodeId, FleetState.Node> members(long timeMs) {
    return new TreeMap<>(at(fleet, timeMs, FleetState.EMPTY).nodes());
  }

  private NodeState node(NodeId id, long timeMs) {
    return at(nodes.get(id.value()), timeMs, NodeState.EMPTY);
  }

  private static <V> V at(@Nullable Track<V> track, long timeMs, V otherwise) {
    return track == null ? otherwise : Objects.requireNonNullElse(track.at(timeMs), otherwise);
  }

  @Override
  public void write(SavedOutput out) {
    out.number(events).number(weight).number(beginsMs).number(horizonMs);
    out.each(segmentEndsMs, out::number);
    out.each(losses, loss -> out.text(loss.node()).number(loss.time().toEpochMilli()));
    fleet.write(out, state -> out.state(FLEET, state));
    out.each(
        nodes.entrySet(),
        node -> node.getValue().write(out.text(node.getKey()), state -> out.state(NODE, state)));
    out.each(
        instanceStates.entrySet(),
        entry -> out.text(entry.getKey()).state(INSTANCE, entry.getValue()));
    out.each(
        instances.entrySet(),
        entry ->
            entry
                .getValue()
                .write(
                    out.text(entry.getKey()),
                    held -> out.state(INSTANCE, held.shape()).number(held.leases())));
    out.each(
        tasksInOrder.values(),
        task -> {
          task.last().submission().write(out);
          task.write(out, line -> line.write(out));
        });
  }

  /** Fills this empty index with the output of {@link #write}, and returns it. */
  TimelineIndex read(SavedInput in) {
    events = in.number();
    weight = in.number();
    beginsMs = in.number();
    horizonMs = in.number();
    in.each(() -> segmentEndsMs.add(in.number()));
    in.each(() -> losses.add(new NodeLoss(in.text(), Instant.ofEpochMilli(in.number()))));
    fleet = Track.read(in, () -> in.state(FLEET, FleetState.class));
    in.each(() -> nodes.put(in.text(), Track.read(in, () -> in.state(NODE, NodeState.class))));
    in.each(() -> instanceStates.put(in.text(), in.state(INSTANCE, ComponentState.class)));
    Supplier<Held> held =
        () -> new Held(in.state(INSTANCE, ComponentState.class), (int) in.number());
    in.each(() -> instances.put(in.text(), Track.read(in, held)));
    in.each(
        () -> {
          TaskLine.Submission submission = TaskLine.Submission.read(in);
          Track<TaskLine> track = Track.read(in, () -> TaskLine.read(in, submission));
          tasks.put(submission.task(), track);
          tasksInOrder.put(submission.index(), track);
        });
    return this;
  }
}
