package io.mycelium.audit.replay;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.step.RunSteps;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.audit.replay.GivenFiles.Giver;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.TracedTask.Awaited;
import io.mycelium.fleet.routes.AuditApi;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Walks from a file or a task back to its first inputs.
 *
 * <p>Predecessors, jobs and the records of runs name the tasks that have supplied a file, and the
 * walk reads these by their ids. A file that somebody gave has only its digest. One pass backward
 * through the feed finds the last task that made its content before, and the walk goes on there.
 *
 * <p>INVARIANT: a supplier precedes its user in the feed, and each task is visited once.
 */
final class Lineage {
  /** The most tasks, given files, and items of one run, which bounds the heap. */
  private static final int MAX_TRACED = 400_000;

  /** The {@linkplain TracedTask#weight weight} of the tasks that are kept for further reads. */
  private static final int MAX_KEPT = 300_000;

  /** So many tasks are kept whatever they weigh, since each item of a step reads the same ones. */
  private static final int MIN_KEPT = 4;

  final Runs runs;
  final StoredLists lists;
  final TaskGroups groups = new TaskGroups();

  private final History history;
  private final Instant time;
  private final Set<String> notes;
  private final JobSuppliers jobs;
  private final GivenFiles given = new GivenFiles();
  private final SequencedMap<String, TracedTask> kept = new LinkedHashMap<>();
  private final Deque<Runnable> open = new ArrayDeque<>();

  /** By {@link Runs#start}. The latest run comes first, so that each record is read about once. */
  private final NavigableMap<Long, OpenRun> openRuns = new TreeMap<>();

  private final Set<String> followed = new HashSet<>();
  private final Set<String> absent = new LinkedHashSet<>();
  private final Set<String> unread = new LinkedHashSet<>();
  private Observer observer = new Observer() {};
  private long keptWeight;

  /** Follows a walk, and may narrow it. */
  interface Observer {
    /** Takes a task or an item of a batch; returns whether the walk goes on to its inputs. */
    default boolean visit(TracedTask task, int item, String owner) {
      return true;
    }

    /** Takes a given file; returns whether the walk searches for a task that made its content. */
    default boolean give(String who, TaskFile file) {
      return true;
    }

    /** Takes the reason why the walk has missed something. */
    default void gap(String reason) {}

    /** Takes an input of a task whose supplier is unclear; {@code origin} says how. */
    default void gapOf(TaskFile input, String task, String origin) {}

    /** Takes a run whose outputs the walk follows. */
    default void useOutputsOf(String run) {}

    /** Whether this task counts as the maker of a given file. */
    default boolean mayBeMaker(TracedTask task, String submitter, TaskFile file) {
      return true;
    }

    /** Whether all possible suppliers stand in for one that is not known, as in an expired list. */
    default boolean allowsGuesses() {
      return true;
    }
  }

  private record OpenRun(String id, Deque<Consumer<RunSuppliers>> work) {}

  Lineage(History history, Instant time, Runs runs, StoredLists lists, Set<String> notes) {
    this.history = history;
    this.time = time;
    this.runs = runs;
    this.lists = lists;
    this.notes = notes;
    this.jobs = new JobSuppliers(this, history);
  }

  Lineage observedBy(Observer other) {
    observer = other;
    return this;
  }

  Observer observer() {
    return observer;
  }

  /** The lineage of a task or of an item of a batch; of a run, that of all its steps. */
  AuditApi.Lineage ofTask(String id, int item) {
    TracedTask task = task(id);
    if (runs.isRun(id)) {
      if (!observer.visit(task, 0, "")) {
        return walk();
      }
      RunSteps record = runs.steps(id);
      record.steps().stream()
          .flatMap(step -> record.items(step.name()).stream())
          .filter(each -> !each.task().isEmpty())
          .forEach(each -> reach(task(each.task()), 0));
      followInputs(task, 0, new HashSet<>());
    } else {
      reach(task, item);
    }
    return walk();
  }

  /** The lineage of a file, from the event that is its {@linkplain FileTrail#origin origin}. */
  AuditApi.Lineage ofFile(FileTrail.Mention origin) {
    TracedTask task = task(origin.task());
    List<TaskFile> file = List.of(origin.file());
    Optional<String> run = runs.runOf(task.cause);
    if (origin.role() == FileTrail.Role.PASSED_ON) {
      inRun(task.id, suppliers -> suppliers.outputs(file));
    } else if (origin.role() != FileTrail.Role.INPUT) {
      return ofTask(task.id, task.itemOf(origin.file()));
    } else if (origin.event() instanceof TaskEvent.PredecessorSucceeded done) {
      task.awaited.entrySet().stream()
          .filter(from -> from.getValue().equals(done.inputs()))
          .forEach(from -> follow(from.getKey(), file));
    } else if (run.isPresent()) {
      inRun(run.get(), suppliers -> suppliers.supply(task, file, new HashSet<>()));
    } else {
      give(task, file);
    }
    return walk();
  }

  private AuditApi.Lineage walk() {
    visitOpen(0);
    history.feedBackward(
        Kind.TASK.prefix(),
        given.latest(),
        (index, envelope) -> {
          visitOpen(index);
          if (given.isSearching()) {
            search(index, envelope);
          }
        });
    visitOpen(0);
    kept.clear();
    runs.marks(groups::addReuse);
    addNotes();
    return new AuditApi.Lineage(groups.shown(notes), given.shown(notes));
  }

  /** Visits the open tasks, except those of runs whose inputs were given before an index. */
  private void visitOpen(long index) {
    while (!open.isEmpty() || (!openRuns.isEmpty() && openRuns.lastKey() > index)) {
      if (!open.isEmpty()) {
        open.removeFirst().run();
        continue;
      }
      Map.Entry<Long, OpenRun> run = openRuns.lastEntry();
      RunSuppliers suppliers = new RunSuppliers(this, run.getValue().id());
      while (!run.getValue().work().isEmpty()) {
        run.getValue().work().removeFirst().accept(suppliers);
      }
      openRuns.remove(run.getKey());
      suppliers.finish();
    }
  }

  /** Takes a success as the maker of given files, unless it has only passed their content on. */
  private void search(long index, Envelope envelope) {
    String id = envelope.persistenceId().substring(Kind.TASK.prefix().length());
    if (!envelope.payload().type().equals("task.succeeded")
        || !history.isBy(envelope.time().wall(), time)
        || runs.isRun(id)) {
      return;
    }
    TaskEvent event = Kind.TASK.events().decode(envelope.payload());
    List<TaskFile> made =
        Stream.concat(
                lists.expand(FileTrail.outputs(event)), TracedTask.results(id, event).stream())
            .filter(file -> given.isWanted(file.digest(), index))
            .toList();
    if (made.isEmpty()) {
      return;
    }
    if (history.isIdReused(envelope)) {
      notes.add(
          "An earlier task with the id %s made '%s'; 'mycelium audit why file %s --all' goes on from there."
              .formatted(id, made.getFirst().name(), made.getFirst().digest().hex()));
      return;
    }
    TracedTask task = task(id);
    String submitter = giverOf(task).who();
    Set<String> received = new HashSet<>();
    lists
        .expand(task.inputs(0))
        .filter(file -> given.isWanted(file.digest(), index))
        .forEach(file -> received.add(task.itemOf(file) + " " + file.digest()));
    for (TaskFile file : made) {
      int item = task.itemOf(file);
      if (task.precedes(item, index + 1)
          && !received.contains("0 " + file.digest())
          && !received.contains(item + " " + file.digest())
          && given.isWanted(file.digest(), index)
          && observer.mayBeMaker(task, submitter, file)) {
        given.madeBy(file.digest(), task.nameOf(item), index);
        reach(task, item);
      }
    }
  }

  /** Adds a supplier to the walk: a task, for 0, or this item of a batch. */
  void reach(TracedTask task, int item) {
    String id = task.id;
    if (task.isAbsent()) {
      absent.add(id);
    } else if (runs.isRun(id)) {
      if (followed.add("outputs of " + id)) {
        inRun(id, suppliers -> suppliers.outputs(task(id).outputs));
      }
    } else if (fits(groups.size()) && groups.reserve(task.nameOf(item))) {
      runs.runOf(task.cause)
          .ifPresentOrElse(
              run -> inRun(run, suppliers -> suppliers.visit(id)),
              () -> open.add(() -> visit(task(id), item)));
    }
  }

  private void inRun(String run, Consumer<RunSuppliers> work) {
    openRuns
        .computeIfAbsent(runs.start(run), _ -> new OpenRun(run, new ArrayDeque<>()))
        .work()
        .add(work);
  }

  private void visit(TracedTask task, int item) {
    Giver giver = giverOf(task);
    String owner = giver.to().startsWith("job ") ? giver.to() : "";
    if (observer.visit(task, item, owner)) {
      followInputs(task, item, groups.add(task, item, owner, giver.who()));
    }
  }

  private void followInputs(TracedTask task, int item, Set<String> sources) {
    task.awaited.forEach(
        (from, files) -> {
          String name = from.isJob() ? "job " + from.name() : runs.named(from.name());
          sources.add(name);
          if (followed.add(name)) {
            follow(from, files);
          }
        });
    if (!task.given(item).isEmpty()) {
      sources.add("given files");
      give(task, task.given(item));
    }
  }

  /** Follows some of the files that a predecessor has supplied. */
  void follow(Awaited from, List<TaskFile> files) {
    if (from.isJob()) {
      jobs.follow(from, files);
    } else if (!observer.allowsGuesses()
        && !task(from.name()).isAbsent()
        && !task(from.name()).precedes(0, from.index())) {
      observer.gap("the id of the predecessor %s is in use again".formatted(from.name()));
    } else if (runs.isRun(from.name())) {
      inRun(from.name(), suppliers -> suppliers.outputs(files));
    } else {
      reach(task(from.name()), 0);
    }
  }

  /** Adds files of a task's submission to the given ones. */
  void give(TracedTask task, List<TaskFile> files) {
    if (task.isAbsent()) {
      absent.add(task.id);
      return;
    }
    Giver giver = giverOf(task);
    for (TaskFile packed : files) {
      // All items of a job may share a list.
      if (!StoredLists.isList(packed) || followed.add(giver.to() + " " + packed)) {
        lists
            .expand(List.of(packed))
            .filter(file -> observer.give(giver.who(), file) && fits(given.size()))
            .forEach(file -> given.add(giver, file));
      }
    }
  }

  /** The files of an item were given with its job, and so before any other item has ended. */
  private Giver giverOf(TracedTask task) {
    return runs.jobOf(task.cause)
        .or(() -> task.origin().as(TaskOrigin.OfJob.class).map(TaskOrigin.OfJob::job))
        .flatMap(jobs::giver)
        .filter(job -> job.index() < task.submitted)
        .orElseGet(() -> new Giver(Sentences.who(task.cause), runs.named(task.id), task.submitted));
  }

  /** A task as the log has it up to the time of the query. */
  TracedTask task(String id) {
    TracedTask task = kept.get(id);
    if (task == null) {
      task = new TracedTask(id, history, time, lists);
      keptWeight += task.weight();
    }
    kept.putLast(id, task);
    while (keptWeight > MAX_KEPT && kept.size() > MIN_KEPT) {
      keptWeight -= kept.pollFirstEntry().getValue().weight();
    }
    return task;
  }

  /** Whether a collection of this size may grow; notes it if not. */
  boolean fits(int size) {
    if (size >= MAX_TRACED) {
      observer.gap("it has more than %d tasks or files".formatted(MAX_TRACED));
      notes.add(
          "The lineage is incomplete, because it has more than %d tasks or files; 'mycelium audit why task ID --all' shows a part."
              .formatted(MAX_TRACED));
    }
    return size < MAX_TRACED;
  }

  /** Notes that the walk has gone on without a list of this task or job. */
  void unread(String owner) {
    unread.add(owner);
  }

  private void addNotes() {
    if (!absent.isEmpty()) {
      observer.gap("the log lacks the events of " + Sentences.few(absent));
      notes.add(
          "The lineage is incomplete, because this log lacks %s: %s."
              .formatted(Sentences.count(absent.size(), "task"), Sentences.few(absent)));
    }
    lists.failure().ifPresent(failure -> notes.add(failure + "."));
    if (!unread.isEmpty()) {
      observer.gap(
          "the lists of files of %s have expired, or can't be read now"
              .formatted(Sentences.few(unread)));
      notes.add(
          "The lists of %s could not be read. The lineage goes on with all items of the job, or all needed steps and all inputs of the run, so it may show more than was used."
              .formatted(Sentences.few(unread)));
    }
  }

  /** The folders that hold a file, the outermost first, each as its whole path. */
  static List<String> folders(String name) {
    List<String> folders = new ArrayList<>();
    for (int end = name.indexOf('/'); end >= 0; end = name.indexOf('/', end + 1)) {
      folders.add(name.substring(0, end));
    }
    return folders;
  }
}
