package io.mycelium.node.api.job;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.step.StepLogActor;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.step.StoredTask;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.api.TaskId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads from the journal which files the open jobs, the open runs and the schedules need. */
public final class PlannedFiles {
  private final JournalReader journal;
  private final PlanKeys keys;
  private final Function<StoredFile, byte[]> lists;
  private final Duration retention;
  private final InstantSource clock;
  private final boolean withResults;

  /** Each schedule as far as it was read, since one may have a million events. */
  private final Map<String, Audited<ScheduleState>> schedules = new HashMap<>();

  /**
   * The reader of a node whose files expire after {@code retention}.
   *
   * @param withResults whether results count as files; they are in the journal, and in the store
   *     only if they were passed on
   */
  public PlannedFiles(
      JournalReader journal,
      KeyRecords records,
      Function<StoredFile, byte[]> lists,
      Duration retention,
      InstantSource clock,
      boolean withResults) {
    this.withResults = withResults;
    this.lists = lists;
    this.journal = journal;
    this.keys = PlanKeys.of(records);
    this.retention = retention;
    this.clock = clock;
  }

  /** These digests and the needed ones; empty while the journal or a list can't be read. Blocks. */
  public synchronized Optional<Set<Digest>> and(Set<Digest> others) {
    Set<Digest> digests = new HashSet<>(others);
    Consumer<List<TaskFile>> add =
        files -> ListedFiles.reachable(files, lists).forEach(file -> digests.add(file.digest()));
    EntityNames jobs = new EntityNames(journal, JobActor.KEY);
    try {
      // Schedules come first, because one may hand its files to a job and be removed meanwhile.
      Set<JobPlan> plans = new HashSet<>(scheduled());
      for (String name : jobs.open()) {
        jobs.first(name)
            .map(first -> (JobEvent.Submitted) JobActor.EVENTS.decode(first.payload()))
            .ifPresent(
                job -> {
                  plans.add(job.plan());
                  outputs(new JobName(name), job, add);
                });
      }
      plans.forEach(plan -> add.accept(plan.template().work().files()));
      plans.forEach(plan -> new ItemReader(journal).files(plan, _ -> true, add));
      new EntityNames(journal, TaskActor.KEY).open().forEach(task -> outputsOfSteps(task, add));
      return Optional.of(digests);
    } catch (UnavailableException | JournalUnavailableException | FileStoreException e) {
      return Optional.empty();
    }
  }

  private List<JobPlan> scheduled() {
    List<String> names = new EntityNames(journal, ScheduleActor.KEY).open();
    schedules.keySet().retainAll(names);
    for (String name : names) {
      String id = Retained.prefixOf(ScheduleActor.KEY) + name;
      Audited<ScheduleState> base = Retained.SCHEDULE.start(journal, id);
      Audited<ScheduleState> known = schedules.getOrDefault(name, base);
      schedules.put(
          name,
          Retained.SCHEDULE.after(
              known.sequenceNr() < base.sequenceNr() ? base : known, journal, Long.MAX_VALUE));
    }
    return schedules.values().stream()
        .map(Audited::state)
        .filter(state -> state.set() != null)
        .map(state -> state.rule().plan())
        .toList();
  }

  /** Reading every task is slow, and no output of young work is about to expire. */
  private boolean isOld(Instant submitted) {
    return submitted.plus(retention.dividedBy(2)).isBefore(clock.instant());
  }

  private void outputs(JobName name, JobEvent.Submitted job, Consumer<List<TaskFile>> add) {
    if (isOld(job.time())) {
      JobState state =
          new EntityNames(journal, JobActor.KEY)
              .replay(name.value(), JobActor.EVENTS, JobState.EMPTY);
      PlainItems reader = new PlainItems(job.plan(), new ItemReader(journal), keys);
      ItemTasks tasks = new ItemTasks(journal);
      IntStream.range(0, state.items().reached())
          .forEach(item -> add.accept(outputsOf(tasks.of(name, state, item, reader))));
      if (job.plan().batch() > 1) {
        IntStream.iterate(0, item -> item < job.plan().items(), item -> item + job.plan().batch())
            .forEach(item -> add.accept(outputsOf(name.batch(job.plan(), item))));
      }
    }
  }

  /** Adds the outputs of the steps of all attempts, if this task is a run. */
  private void outputsOfSteps(String run, Consumer<List<TaskFile>> add) {
    EntityNames records = new EntityNames(journal, StepLogActor.KEY);
    if (records.first(run).filter(first -> isOld(first.time().wall())).isPresent()) {
      Set<String> tasks = new HashSet<>();
      journal.forEach(
          records.prefix() + run,
          1,
          row ->
              StepLogActor.EVENTS.decode(row.envelope().payload()).steps().stream()
                  .flatMap(step -> step.changed().stream())
                  .map(StepsRecorded.Item::task)
                  .filter(task -> !task.isEmpty() && tasks.add(task))
                  .forEach(task -> add.accept(outputsOf(new TaskId(task)))));
    }
  }

  private List<TaskFile> outputsOf(TaskId id) {
    return new StoredTasks(journal)
        .find(id).stream()
            .filter(StoredTask::hasSucceeded)
            .flatMap(
                task ->
                    Stream.concat(
                        task.outputs().stream(),
                        withResults ? Stream.of(StoredTask.asFile(task.result())) : Stream.empty()))
            .toList();
  }
}
