package io.mycelium.node.reference;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.NamedFiles;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.file.FileReference;
import io.mycelium.distribution.file.FileReference.Reason;
import io.mycelium.distribution.file.FileReferences;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.job.ItemReader;
import io.mycelium.node.api.job.ItemTasks;
import io.mycelium.node.api.job.PlainItems;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Reads the references of open work, of the sealed log and of retries. Thread-safe; blocks. */
public final class ReferenceReader {
  private final JournalReader journal;
  private final PlanKeys keys;
  private final Function<StoredFile, byte[]> lists;
  private final Predicate<Instant> isOld;
  private final Predicate<String> isInFolder;
  private final SealLog seals;
  private final EntityNames jobs;

  /** Each schedule as far as it was read, since one may have a million events. */
  private final Map<String, Audited<ScheduleState>> schedules = new HashMap<>();

  /**
   * A reader that has read nothing yet.
   *
   * @param isOld whether outputs of work that began at a time may soon expire. Those of younger
   *     work are left out, because finding them means reading each of its tasks
   * @param isInFolder whether the operator's folder has the sealed file of a name, so that the
   *     store need not keep it
   */
  public ReferenceReader(
      JournalReader journal,
      PlanKeys keys,
      Function<StoredFile, byte[]> lists,
      Predicate<Instant> isOld,
      Predicate<String> isInFolder) {
    this.journal = journal;
    this.keys = keys;
    this.lists = lists;
    this.isOld = isOld;
    this.isInFolder = isInFolder;
    this.seals = new SealLog(journal);
    this.jobs = new EntityNames(journal, JobActor.KEY);
  }

  /** The references of open work and the sealed log; empty if any of them can't be read. */
  public Optional<FileReferences> ofOpenWork() {
    try {
      return Optional.of(requireOpenWork());
    } catch (UnavailableException | JournalUnavailableException | FileStoreException e) {
      return Optional.empty();
    }
  }

  synchronized FileReferences requireOpenWork() {
    // INVARIANT: each kind is listed only after the one before it was read. A schedule may hand its
    // files to a job or a task, and be removed meanwhile.
    Stream<Supplier<Stream<FileReference>>> kinds =
        Stream.of(
            this::ofSchedules,
            () -> jobs.open().stream().flatMap(this::ofJob),
            () -> new EntityNames(journal, TaskActor.KEY).open().stream().flatMap(this::ofTask),
            this::ofSealedLog);
    return FileReferences.of(journal.lastIndex(), kinds.flatMap(Supplier::get));
  }

  private Stream<FileReference> ofSealedLog() {
    long stored = journal.last(SealLog.ID).map(StoredRow::sequenceNr).orElse(0L);
    SealLog.State log = seals.current();
    if (log.head().sequenceNr() < stored) {
      throw new JournalUnavailableException(
          "the log of seals is damaged; see 'mycelium audit verify'");
    }
    return log.seals().stream()
        .filter(seal -> !isInFolder.test(seal.name()))
        .map(seal -> new FileReference(seal.digest(), "the event log", Reason.SEALED_LOG));
  }

  private Stream<FileReference> ofSchedules() {
    List<String> names = new EntityNames(journal, ScheduleActor.KEY).open();
    schedules.keySet().retainAll(names);
    return names.stream().flatMap(this::ofSchedule);
  }

  private Stream<FileReference> ofSchedule(String name) {
    String id = Retained.prefixOf(ScheduleActor.KEY) + name;
    Audited<ScheduleState> base = Retained.SCHEDULE.start(journal, id);
    Audited<ScheduleState> known = schedules.getOrDefault(name, base);
    Audited<ScheduleState> now =
        Retained.SCHEDULE.after(
            known.sequenceNr() < base.sequenceNr() ? base : known, journal, Long.MAX_VALUE);
    schedules.put(name, now);
    return now.state().set() == null
        ? Stream.empty()
        : ofPlan(now.state().rule().plan(), _ -> true, "schedule " + name, Reason.INPUT);
  }

  private Stream<FileReference> ofJob(String name) {
    return jobs.first(name).stream()
        .map(first -> (JobEvent.Submitted) JobActor.EVENTS.decode(first.payload()))
        .flatMap(
            job ->
                Stream.concat(
                    ofPlan(job.plan(), _ -> true, "job " + name, Reason.INPUT),
                    isOld.test(job.time())
                        ? ofOutputs(tasksOf(new JobName(name)), "job " + name)
                        : Stream.empty()));
  }

  private Stream<TaskId> tasksOf(JobName name) {
    JobState job = jobs.replay(name.value(), JobActor.EVENTS, JobState.EMPTY);
    JobPlan plan = job.plan();
    PlainItems items = new PlainItems(plan, new ItemReader(journal), keys);
    ItemTasks tasks = new ItemTasks(journal);
    int batched = plan.batch() > 1 ? plan.items() : 0;
    return Stream.concat(
        IntStream.range(0, job.items().reached())
            .mapToObj(item -> tasks.of(name, job, item, items)),
        IntStream.iterate(0, item -> item < batched, item -> item + plan.batch())
            .mapToObj(item -> name.batch(plan, item)));
  }

  /** The inputs of the items that have neither succeeded nor been erased. */
  Stream<FileReference> ofRetry(String name) {
    JobState job = jobs.replay(name, JobActor.EVENTS, JobState.EMPTY);
    EntityNames pages = new EntityNames(journal, ItemPageActor.KEY);
    if (job.submitted() == null
        || !job.plan().pages().stream().allMatch(page -> pages.has(page.digest().hex()))) {
      // Sealing is removing the job.
      return Stream.empty();
    }
    PlainItems items = new PlainItems(job.plan(), new ItemReader(journal), keys);
    IntPredicate isLeft =
        item -> job.statusOf(item) != JobState.Status.SUCCEEDED && !items.isErased(item);
    return !items.isErased() && IntStream.range(0, job.plan().items()).anyMatch(isLeft)
        ? ofPlan(job.plan(), isLeft, "job " + name, Reason.RETRY)
        : Stream.empty();
  }

  private Stream<FileReference> ofTask(String task) {
    Stream<TaskFile> inputs =
        events(TaskActor.KEY, task)
            .flatMap(event -> NamedFiles.in(TaskActor.EVENTS.decode(event)).inputs().stream());
    return Stream.concat(
        to(inputs, "task " + task, Reason.INPUT), ofOutputs(stepsOf(task), "task " + task));
  }

  /** The steps of all attempts, if this task is an old run. */
  private Stream<TaskId> stepsOf(String run) {
    return new EntityNames(journal, StepLogActor.KEY)
        .first(run).stream()
            .filter(first -> isOld.test(first.time().wall()))
            .flatMap(_ -> events(StepLogActor.KEY, run))
            .flatMap(event -> StepLogActor.EVENTS.decode(event).steps().stream())
            .flatMap(step -> step.changed().stream())
            .filter(item -> !item.task().isEmpty())
            .map(item -> new TaskId(item.task()))
            .distinct();
  }

  private Stream<Payload> events(EntityTypeKey<?> type, String name) {
    return Stream.of(Retained.prefixOf(type) + name)
        .mapMulti((id, out) -> journal.forEach(id, 1, row -> out.accept(row.envelope().payload())));
  }

  private Stream<FileReference> ofOutputs(Stream<TaskId> tasks, String owner) {
    return tasks
        .flatMap(id -> new StoredTasks(journal).find(id).stream())
        .filter(StoredTask::hasSucceeded)
        .flatMap(
            task ->
                Stream.concat(
                    to(task.outputs().stream(), owner, Reason.OUTPUT),
                    to(Stream.of(StoredTask.asFile(task.result())), owner, Reason.RESULT)));
  }

  private Stream<FileReference> ofPlan(
      JobPlan plan, IntPredicate items, String owner, Reason reason) {
    return to(NamedFiles.ofPlan(plan, items, new ItemReader(journal)::page), owner, reason);
  }

  private Stream<FileReference> to(Stream<TaskFile> packed, String owner, Reason reason) {
    return packed
        .flatMap(file -> ListedFiles.reachable(List.of(file), lists).stream())
        .map(file -> new FileReference(file.digest(), owner, reason));
  }
}
