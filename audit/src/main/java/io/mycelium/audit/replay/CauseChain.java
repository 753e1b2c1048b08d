package io.mycelium.audit.replay;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.Roles;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskLeases;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.views.DownloadView;
import io.mycelium.audit.views.RecordedViews;
import io.mycelium.audit.views.TaskView;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.AuditApi.CauseStepFacts;
import io.mycelium.runtime.lifecycle.BundleEvidence;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects, from several entities, the events that led to the state of a task, an instance or a
 * node.
 */
final class CauseChain {
  /** A task may learn of a node's loss before the supervisor has recorded it. */
  private static final Duration LOSS_DELAY = Duration.ofSeconds(10);

  private final History history;
  private final PastReleases releases;
  private final Instant time;
  private final Set<String> notes;
  private final StepList steps;
  private final Runs runs;
  private final ReleaseSteps versions;
  private boolean writtenBeforeMergedClocks;

  /** Whether the subject is a task, whose answer has no steps of other tasks. */
  private boolean ofOneTask;

  /** An incarnation of a node that took work with it no later than a time. */
  private record Loss(NodeId node, long incarnation, Instant by) {}

  CauseChain(History history, PastReleases releases, Instant time, Set<String> notes) {
    this.history = history;
    this.releases = releases;
    this.time = time;
    this.notes = notes;
    this.steps = new StepList(notes);
    this.runs = new Runs(history, time);
    this.versions = new ReleaseSteps(history, releases, steps);
  }

  Runs runs() {
    return runs;
  }

  /** Collects the steps of a task, and returns its state, its starter and its steps in words. */
  String ofTask(String id) {
    return addTask(id) + addStarter(id) + runs.summary(id);
  }

  /** Collects the submission of the run or job that has started a task; returns that in words. */
  private String addStarter(String id) {
    Cause cause = history.first(Kind.TASK.prefix() + id).orElseThrow().envelope().cause();
    runs.jobOf(cause).ifPresent(job -> JobTrail.addRequests(new JobName(job), trailSteps()));
    runs.runOf(cause).ifPresent(this::addRun);
    return runs.origin(id, cause);
  }

  private void addOrigin(String task) {
    history
        .first(Kind.TASK.prefix() + task)
        .map(row -> TaskOrigin.of(new TaskId(task), row.envelope().cause()))
        .ifPresent(origin -> Trails.ALL.forEach(trail -> trail.addOrigin(origin, trailSteps())));
  }

  private void addRun(String run) {
    addOrigin(run);
    var _ =
        history.replay(
            Kind.TASK,
            run,
            time,
            recorded -> {
              if (recorded.event() instanceof TaskEvent.Submitted) {
                steps.add(recorded, Sentences.ofTask(run, recorded));
              }
            });
  }

  private String addTask(String id) {
    ofOneTask = true;
    Set<InstanceId> instances = new LinkedHashSet<>();
    List<Loss> losses = new ArrayList<>();
    List<Recorded<?, ?>> first = new ArrayList<>();
    List<Lease> ran = new ArrayList<>();
    TaskState state =
        history.replay(
            Kind.TASK,
            id,
            time,
            recorded -> {
              if (first.isEmpty()) {
                first.add(recorded);
              }
              ran.addAll(TaskLeases.maybeShared(recorded.envelope()));
              steps
                  .add(recorded, Sentences.ofTask(id, recorded))
                  .putAll(files(recorded.event()).fields());
              if (recorded.before().after(recorded.event()) instanceof TaskState.Attempting now) {
                now.needs()
                    .forEach(is -> instances.add(new InstanceId(now.node(), is.component())));
              }
              if ((recorded.event() instanceof TaskEvent.AttemptLost
                      || recorded.event() instanceof TaskEvent.Paused)
                  && recorded.before() instanceof TaskState.Attempting was) {
                losses.add(new Loss(was.node(), was.incarnation(), recorded.time()));
              }
            });
    if (!(state instanceof TaskState.Known task)) {
      throw Lookup.missing(ResourceKind.TASKS, id, time);
    }
    addErasure(task.order().task());
    addOrigin(id);
    ReplayPoint point = history.pointBefore(first.getFirst());
    for (InstanceId instance : instances) {
      InstanceTrail trail = new InstanceTrail(task.order().task(), ran);
      addAll(instance, trail.entries(history.instance(point, instance, time, trail)));
    }
    addLosses(losses);
    versions.addStatements();
    String where =
        task instanceof TaskState.Attempting now ? " on " + Sentences.node(now.node()) : "";
    return "At %s, task %s had the state %s%s, in attempt %d."
        .formatted(time, id, RecordedViews.task(task, "", "").text("state"), where, task.attempt());
  }

  private void addErasure(TaskId task) {
    addErasure(
        (erasure, who) ->
            !erasure.tasks().contains(task)
                ? Optional.empty()
                : Optional.of(
                    erasure.done()
                        ? "%s erased the input, the result and %d files of task %s%s."
                            .formatted(
                                who,
                                erasure.files().size(),
                                task,
                                erasure.others().isEmpty()
                                    ? ""
                                    : " and %d more".formatted(erasure.others().size()))
                        : "%s asked to erase task %s.".formatted(who, task)));
  }

  /** Adds the requests to erase a job or a schedule. */
  private void addErasure(String kind, String name) {
    addErasure(
        (erasure, who) ->
            !erasure.done() && erasure.task().value().equals(kind + "." + name)
                ? Optional.of("%s asked to erase %s %s.".formatted(who, kind, name))
                : Optional.empty());
  }

  /** Adds the entries for which there is a sentence, given the entry and its author. */
  private void addErasure(BiFunction<Erasure, String, Optional<String>> sentence) {
    history.chain(
        Erasure.ENTITY,
        time,
        (index, envelope) ->
            Erasure.of(envelope)
                .flatMap(erasure -> sentence.apply(erasure, Sentences.who(envelope.cause())))
                .ifPresent(
                    text ->
                        steps
                            .add(index, envelope.time(), envelope.cause(), text)
                            .putAll(
                                new CauseStepFacts.Source(
                                        Erasure.ENTITY,
                                        envelope.sequenceNr(),
                                        envelope.payload().type())
                                    .fields())));
  }

  private static CauseStepFacts.Files files(TaskEvent event) {
    return new CauseStepFacts.Files(
        TaskView.named(FileTrail.inputs(event)), TaskView.named(FileTrail.outputs(event)));
  }

  /** Collects the steps of the task that made a file, or that first had it; returns its origin. */
  String ofFile(FileTrail trail) {
    String task = trail.origin().task();
    var _ = addTask(task);
    return trail.summary(history, releases, time, addStarter(task));
  }

  /** Collects the steps of a resource such as a job, and returns its state in a sentence. */
  String ofResource(Trail trail, String name) {
    if (trail instanceof JobTrail) {
      addErasure("job", name);
      TaskOrigin.ScheduledRun.ofJob(name).ifPresent(run -> addErasure("schedule", run.schedule()));
    } else if (trail instanceof ScheduleTrail) {
      addErasure("schedule", name);
    }
    return trail.explain(name, trailSteps());
  }

  private Steps trailSteps() {
    return new Steps(history, time, steps::add, notes::add);
  }

  /** Collects the changes of a live setting, and returns its values in a sentence. */
  String ofSetting(String key) {
    return new SettingTrail(history, time).explain(SettingId.shortKey(key), steps::add);
  }

  /** Collects the steps of an instance, and returns its state in a sentence. */
  String ofInstance(InstanceId id, @Nullable Version version) {
    InstanceTrail trail = new InstanceTrail();
    ComponentState state = history.instance(history.pointAt(time), id, time, trail);
    if (state.equals(ComponentState.EMPTY)) {
      throw Lookup.missing(ResourceKind.INSTANCES, id.toString(), time);
    }
    List<InstanceTrail.Entry> entries =
        version == null ? trail.entries(state) : trail.entriesOf(version, state);
    addAll(id, entries);
    addLosses(
        entries.stream()
            .map(InstanceTrail.Entry::recorded)
            .filter(recorded -> recorded.event() instanceof ComponentEvent.SlotLost)
            .map(lost -> new Loss(id.node(), lost.before().lost(), lost.time()))
            .toList());
    versions.addStatements();
    String slots =
        (version == null
                ? InstanceTrail.explained(state)
                : InstanceTrail.lastSlotOf(version, state))
            .stream()
                .map(
                    slot ->
                        "%s@%s was %s with %s"
                            .formatted(
                                id.component(),
                                slot.version(),
                                slot.phase().name().toLowerCase(Locale.ROOT),
                                Sentences.leases(state.refCount(slot.generation()))))
                .collect(Collectors.joining(" and "));
    String none =
        version == null
            ? id.component() + " had never been loaded"
            : "%s@%s was not among the last %d loads; ask for an earlier time"
                .formatted(id.component(), version, ComponentState.MAX_REMEMBERED_SLOTS);
    return "At %s on %s, %s."
        .formatted(time, Sentences.node(id.node()), slots.isEmpty() ? none : slots);
  }

  /** Collects the steps of a node's role, and returns the role in a sentence. */
  String ofNode(NodeId id) {
    RoleTrail trail = new RoleTrail(id);
    FleetState fleet = history.replay(Kind.FLEET, FleetSupervisor.ID, time, trail);
    FleetState.Node node =
        fleet.node(id).orElseThrow(() -> Lookup.missing(ResourceKind.NODES, id.value(), time));
    trail.steps().forEach(recorded -> steps.add(recorded, RoleSentences.of(recorded)));
    var _ =
        history.replay(
            Kind.NODE,
            id.value(),
            time,
            recorded ->
                RoleSentences.ofNode(id, recorded).ifPresent(text -> steps.add(recorded, text)));
    return RoleSentences.summary(time, id, node, fleet.roles());
  }

  /** The collected steps, causes first. */
  List<Resource> steps() {
    return steps.sorted(writtenBeforeMergedClocks);
  }

  private void addAll(InstanceId id, List<InstanceTrail.Entry> entries) {
    Set<Long> loadedForTask = new HashSet<>();
    for (InstanceTrail.Entry entry : entries) {
      Version version = entry.version();
      Recorded<ComponentEvent, ComponentState> recorded = entry.recorded();
      versions.mention(id.component(), version);
      Map<String, Object> facts = steps.add(recorded, Sentences.ofInstance(id, version, recorded));
      facts.putAll(
          new CauseStepFacts.Subject(id.node().value(), id.component() + "@" + version).fields());
      TaskId task = recorded.envelope().cause().task();
      switch (recorded.event()) {
        case ComponentEvent.BundleCached cached -> putEvidence(facts, cached.evidence());
        case ComponentEvent.DiscoveryStarted _ -> addSubmission(task, id.node(), recorded.time());
        case ComponentEvent.LeaseGranted(Lease lease) when !lease.holder().isShared() ->
            addSubmission(lease.task(), id.node(), recorded.time());
        case ComponentEvent.LoadStarted e -> {
          if (task != null) {
            loadedForTask.add(e.generation());
          }
          addSubmission(task, id.node(), recorded.time());
          versions.addVersionChoice(id, version, recorded.time());
        }
        case ComponentEvent.SlotActivated e ->
            writtenBeforeMergedClocks |= task == null && loadedForTask.contains(e.generation());
        default -> {}
      }
    }
    if (writtenBeforeMergedClocks) {
      notes.add(
          "These download and load events name no task, as in logs written by 0.1.0: only their"
              + " version and generation link them to it. That release did not merge clocks"
              + " either, so its times don't prove the order of events on different nodes.");
    }
  }

  private static void putEvidence(Map<String, Object> facts, BundleEvidence evidence) {
    facts.putAll(
        new CauseStepFacts.Evidence(
                evidence.key().hex(),
                null,
                evidence.root().hex(),
                DownloadView.sources(evidence.sources()))
            .fields());
  }

  /** Adds the submission of a task, and its last placement on a node by a time. */
  private void addSubmission(@Nullable TaskId task, NodeId node, Instant by) {
    if (task == null || ofOneTask) {
      return;
    }
    List<Recorded<TaskEvent, TaskState>> placements = new ArrayList<>();
    TaskState state =
        history.replay(
            Kind.TASK,
            task.value(),
            time,
            recorded -> {
              if (recorded.event() instanceof TaskEvent.Submitted
                  || recorded.event() instanceof TaskEvent.Retried) {
                steps.add(recorded, Sentences.ofTask(task.value(), recorded));
              } else if (recorded.event() instanceof TaskEvent.Placed placed
                  && placed.node().equals(node)
                  && (placements.isEmpty() || !recorded.time().isAfter(by))) {
                placements.clear();
                placements.add(recorded);
              }
            });
    placements.forEach(placed -> steps.add(placed, Sentences.ofTask(task.value(), placed)));
    if (state instanceof TaskState.Absent) {
      notes.add(
          Roles.isPreloadHolder(task)
              ? "%s is a promotion of this node; 'mycelium audit why node' explains it."
                  .formatted(task)
              : LeaseHolder.isCore(task)
                  ? "%s is this node, which needed the component for the security policy or a request."
                      .formatted(task)
                  : "This log has no events of task %s.".formatted(task));
    }
  }

  private void addLosses(List<Loss> losses) {
    if (losses.isEmpty()) {
      return;
    }
    var _ =
        history.replay(
            Kind.FLEET,
            FleetSupervisor.ID,
            time,
            recorded -> {
              if (recorded.event() instanceof FleetEvent.NodeLost(NodeId node, long incarnation)
                  && losses.stream()
                      .filter(loss -> loss.node().equals(node) && loss.incarnation() == incarnation)
                      .anyMatch(loss -> recorded.time().isBefore(loss.by().plus(LOSS_DELAY)))) {
                String text =
                    "The fleet declared node %s (incarnation %d) lost."
                        .formatted(node, incarnation);
                steps
                    .add(recorded, text)
                    .putAll(new CauseStepFacts.Subject(node.value(), null).fields());
              }
            });
  }
}
