package io.mycelium.audit.replay;

import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.InstanceFacts;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.TaskStatusFacts;
import io.mycelium.runtime.lifecycle.InstanceId;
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
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The nodes, instances, tasks and releases at one time. */
final class PastFleet {
  /** The most tasks in one answer. */
  static final int MAX_TASKS = 10_000;

  private final History history;
  private final ReleaseLog known;
  private final Instant time;
  private final Set<String> notes;
  private final Function<TaskId, Optional<byte[]>> keys;
  private @Nullable PastReleases releases;

  /** A view that adds to {@code notes} what it can't show. */
  PastFleet(
      History history,
      ReleaseLog known,
      Instant time,
      Set<String> notes,
      Function<TaskId, Optional<byte[]>> keys) {
    this.keys = keys;
    this.history = history;
    this.known = known;
    this.time = time;
    this.notes = notes;
  }

  List<Resource> list(ResourceKind kind) {
    return switch (kind) {
      case NODES -> nodes();
      case INSTANCES -> instanceIds().stream().map(this::instance).toList();
      case TASKS -> tasks(taskIds(false));
      case RELEASES -> shown(newestReleases(_ -> true));
      default -> throw new IllegalArgumentException("the log has no past " + kind.path());
    };
  }

  /**
   * The open tasks, the instances with a slot, the nodes that are not lost, the usable releases.
   */
  List<Resource> open(ResourceKind kind) {
    return switch (kind) {
      case TASKS -> tasks(taskIds(true));
      case INSTANCES ->
          list(kind).stream()
              .filter(each -> !Set.of("", "none", "unloaded").contains(each.text("slot")))
              .toList();
      case NODES -> list(kind).stream().filter(each -> !each.text("state").equals("lost")).toList();
      case RELEASES -> shown(newestReleases(Release::isUsable));
      default -> list(kind);
    };
  }

  /** The releases that were published, withdrawn or barred since an earlier time. */
  List<Release> releasesChangedSince(PastFleet before) {
    ReleaseLog log = before.releases().log();
    return newestReleases(
        is -> log.release(is.component(), is.version()).filter(is::equals).isEmpty());
  }

  /** The wanted releases that existed at the time, in their state then. */
  List<Resource> shown(List<Release> wanted) {
    PastReleases past = releases();
    return wanted.stream()
        .flatMap(is -> past.log().release(is.component(), is.version()).stream())
        .map(past::shown)
        .toList();
  }

  private List<Release> newestReleases(Predicate<Release> wanted) {
    List<Release> all = ReleaseView.inOrder(releases().log()).stream().filter(wanted).toList();
    if (all.size() > ListQuery.MAX_LIMIT) {
      notes.add(
          "Only the last %d of %d releases are shown; name an earlier one to see it."
              .formatted(ListQuery.MAX_LIMIT, all.size()));
    }
    return all.subList(Math.max(0, all.size() - ListQuery.MAX_LIMIT), all.size());
  }

  private PastReleases releases() {
    if (releases == null) {
      releases = PastReleases.at(history, known, time);
    }
    return releases;
  }

  /** The one resource that a name or a unique prefix means. */
  Resource one(ResourceKind kind, String name) {
    if (kind == ResourceKind.TASKS) {
      return task(Lookup.task(history, name, time), true)
          .orElseThrow(() -> Lookup.missing(kind, name, time));
    }
    if (kind == ResourceKind.INSTANCES) {
      List<String> ids = instanceIds().stream().map(InstanceId::toString).toList();
      return instance(InstanceId.parse(Lookup.one(kind, ids, name, time)));
    }
    if (kind == ResourceKind.RELEASES) {
      List<Release> all = ReleaseView.inOrder(releases().log());
      List<String> names = all.stream().map(is -> is.component() + "@" + is.version()).toList();
      return releases().shown(all.get(names.indexOf(Lookup.one(kind, names, name, time))));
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

  private List<String> taskIds(boolean open) {
    ReplayPoint point = history.pointAt(time);
    TaskWindow tasks = point.tasks();
    history.feed(
        Kind.TASK.prefix(),
        point.index(),
        envelope -> {
          if (history.isBy(envelope.time().wall(), time)) {
            tasks.add(envelope);
          }
        });
    List<String> ids = open ? tasks.openIds() : tasks.ids();
    if (open ? ids.size() == MAX_TASKS : tasks.submitted() > ids.size()) {
      notes.add(
          "%d of %d tasks are listed: open ones, then those that ended last. Ask for others by name."
              .formatted(ids.size(), tasks.submitted()));
    }
    return ids;
  }

  /**
   * The tasks with events after an earlier time; at the limit, those with the oldest last event are
   * dropped.
   */
  List<String> taskIdsChangedSince(Instant from) {
    SequencedSet<String> ids = new LinkedHashSet<>();
    history.feed(
        Kind.TASK.prefix(),
        history.pointAt(from).index(),
        envelope -> {
          Instant at = envelope.time().wall();
          if (!history.isBy(at, from) && history.isBy(at, time)) {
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

  /** The tasks among these that existed at the time. */
  List<Resource> tasks(List<String> ids) {
    return ids.stream().flatMap(id -> taskLine(id).stream()).toList();
  }

  /** A task with the facts of a list, which leave out its input, result, release and files. */
  private Optional<Resource> taskLine(String id) {
    return task(id, false)
        .map(
            task -> {
              Map<String, Object> facts = new LinkedHashMap<>(task.facts());
              List.of("loads", "input", "time-limit", "result").forEach(facts::remove);
              List.of("release", "inputs", "outputs", "logs", "content").forEach(facts::remove);
              return new Resource(task.name(), facts);
            });
  }

  /** A task; its content is decrypted only if it is shown {@code whole}. */
  private Optional<Resource> task(String id, boolean whole) {
    PastTask past = new PastTask();
    if (!(history.replay(Kind.TASK, id, time, past) instanceof TaskState.Known task)) {
      return Optional.empty();
    }
    if (task instanceof TaskState.Open) {
      notes.add("The progress of a task is not recorded, and shows as 0 until it succeeds.");
    }
    Resource shown = past.shown(task, () -> releases().log(), whole ? keys : _ -> Optional.empty());
    return Optional.of(
        whole && shown.text("content").equals("encrypted") && isErased(task.order().task())
            ? shown.with(new TaskStatusFacts.Content("erased"))
            : shown);
  }

  /** An erasure also holds for the times before it. */
  private boolean isErased(TaskId task) {
    List<Erasure> done = new ArrayList<>();
    history.chain(
        Erasure.ENTITY,
        Instant.MAX,
        (_, envelope) ->
            Erasure.of(envelope)
                .filter(each -> each.done() && each.tasks().contains(task))
                .ifPresent(done::add));
    return !done.isEmpty();
  }
}
