package io.mycelium.audit.replay;

import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.InstanceId;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.InstanceFacts;
import io.mycelium.fleet.routes.NodeFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;

/** The nodes, instances, tasks and releases at one time. */
final class PastFleet {
  /** The most tasks in one answer. */
  static final int MAX_TASKS = 10_000;

  private final History history;
  private final ReleaseLog known;
  private final Instant time;
  private final Set<String> notes;

  /** A view that adds to {@code notes} what it can't show. */
  PastFleet(History history, ReleaseLog known, Instant time, Set<String> notes) {
    this.history = history;
    this.known = known;
    this.time = time;
    this.notes = notes;
  }

  List<Resource> list(ResourceKind kind) {
    return switch (kind) {
      case NODES -> nodes();
      case INSTANCES -> instanceIds().stream().map(this::instance).toList();
      case TASKS -> tasks(taskIds());
      case RELEASES -> PastReleases.at(history, known, time).shown();
      default -> throw new IllegalArgumentException("the log has no past " + kind.path());
    };
  }

  /** The one resource that a name or a unique prefix means. */
  Resource one(ResourceKind kind, String name) {
    if (kind == ResourceKind.TASKS) {
      return task(Lookup.task(history, name, time))
          .orElseThrow(() -> Lookup.missing(kind, name, time));
    }
    if (kind == ResourceKind.INSTANCES) {
      List<String> ids = instanceIds().stream().map(InstanceId::toString).toList();
      return instance(InstanceId.parse(Lookup.one(kind, ids, name, time)));
    }
    List<Resource> all = list(kind);
    List<String> names = all.stream().map(Resource::name).toList();
    return all.get(names.indexOf(Lookup.one(kind, names, name, time)));
  }

  private List<Resource> nodes() {
    notes.add("A node counts as up until its loss is recorded. Addresses are not recorded.");
    List<Resource> nodes = new ArrayList<>();
    members().forEach((id, node) -> nodes.add(node(id, node)));
    return nodes;
  }

  private Map<NodeId, FleetState.Node> members() {
    return new TreeMap<>(history.at(Kind.FLEET, FleetSupervisor.ID, time).nodes());
  }

  private List<InstanceId> instanceIds() {
    return members().keySet().stream()
        .flatMap(
            node ->
                history.at(Kind.NODE, node.value(), time).instances().stream()
                    .map(component -> new InstanceId(node, component)))
        .sorted(Comparator.comparing(InstanceId::component).thenComparing(InstanceId::node))
        .toList();
  }

  private Resource node(NodeId id, FleetState.Node node) {
    return RecordedViews.node(id, node, history.at(Kind.NODE, id.value(), time))
        .with(new NodeFacts.Origin(null, history.created(Kind.NODE, id.value(), time)));
  }

  private Resource instance(InstanceId id) {
    return RecordedViews.instance(id, history.instance(history.pointAt(time), id, time, _ -> {}))
        .with(new InstanceFacts.Origin(history.created(Kind.INSTANCE, id.toString(), time)));
  }

  private List<String> taskIds() {
    ReplayPoint point = history.pointAt(time);
    TaskWindow tasks = point.tasks();
    history.feed(
        Kind.TASK.prefix(),
        point.index(),
        envelope -> {
          if (!envelope.time().wall().isAfter(time)) {
            tasks.add(envelope);
          }
        });
    List<String> ids = tasks.ids();
    if (tasks.submitted() > ids.size()) {
      notes.add(
          "%d of %d tasks are listed: open ones, then those that ended last. Ask for others by name."
              .formatted(ids.size(), tasks.submitted()));
    }
    return ids;
  }

  /** The tasks with events after an earlier time; those whose last event is oldest make room. */
  List<String> taskIdsChangedSince(Instant from) {
    SequencedSet<String> ids = new LinkedHashSet<>();
    history.feed(
        Kind.TASK.prefix(),
        history.pointAt(from).index(),
        envelope -> {
          Instant at = envelope.time().wall();
          if (at.isAfter(from) && !at.isAfter(time)) {
            ids.addLast(envelope.persistenceId().substring(Kind.TASK.prefix().length()));
          }
          if (ids.size() > MAX_TASKS) {
            ids.removeFirst();
            notes.add(
                "Only the %d tasks that changed last are compared; choose closer times for the rest."
                    .formatted(MAX_TASKS));
          }
        });
    return List.copyOf(ids);
  }

  /** Those of these tasks that existed. */
  List<Resource> tasks(List<String> ids) {
    return ids.stream().flatMap(id -> taskLine(id).stream()).toList();
  }

  /** A task with the facts of a list, which leave out its input, result, release and files. */
  private Optional<Resource> taskLine(String id) {
    return task(id)
        .map(
            task -> {
              Map<String, Object> facts = new LinkedHashMap<>(task.facts());
              List.of("loads", "operation", "input", "time-limit", "result").forEach(facts::remove);
              List.of("release", "inputs", "outputs", "logs").forEach(facts::remove);
              return new Resource(task.name(), facts);
            });
  }

  private Optional<Resource> task(String id) {
    class Attempt {
      String node = "";
      String lostBecause = "";
      Instant submitted = Instant.EPOCH;
    }
    Attempt last = new Attempt();
    TaskState state =
        history.replay(
            Kind.TASK,
            id,
            time,
            recorded -> {
              if (recorded.event() instanceof TaskEvent.Submitted) {
                last.submitted = recorded.time();
              } else if (recorded.event() instanceof TaskEvent.Placed placed) {
                last.node = placed.node().value();
                last.lostBecause = "";
              } else if (recorded.event() instanceof TaskEvent.AttemptLost lost) {
                last.node = "";
                last.lostBecause = lost.reason();
              } else if (recorded.event() instanceof TaskEvent.AttemptFailed failed) {
                last.node = "";
                last.lostBecause = failed.reason();
              } else if (recorded.event() instanceof TaskEvent.Retried) {
                last.node = "";
                last.lostBecause = "";
              }
            });
    if (state instanceof TaskState.Open) {
      notes.add("The progress of a task is not recorded, and shows as 0 until it succeeds.");
    }
    return state instanceof TaskState.Known task
        ? Optional.of(RecordedViews.task(task, last.node, last.lostBecause, last.submitted))
        : Optional.empty();
  }
}
