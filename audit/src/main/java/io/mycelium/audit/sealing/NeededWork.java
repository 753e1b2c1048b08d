package io.mycelium.audit.sealing;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.step.StepsRecorded;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.audit.proof.AwaitedTasks;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.Digest;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.ComponentState;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The ended tasks and jobs, and the pages of items, that other entities of the journal still need.
 * Not thread-safe.
 */
final class NeededWork {
  /** Steps are kept as bits of their keys' hashes, so a few stay that need not. */
  private static final int STEP_BITS = 1 << 26;

  private final Function<JobPlan, Stream<Digest>> stepKeys;
  private final AwaitedTasks awaited = new AwaitedTasks();
  private final Set<String> tasks = new HashSet<>();
  private final Set<String> runs = new HashSet<>();
  private final Set<JobName> jobs = new HashSet<>();
  private final Set<String> jobsOfRecentTasks = new HashSet<>();
  private final Set<String> pages = new HashSet<>();
  private final BitSet steps = new BitSet();

  NeededWork(Function<JobPlan, Stream<Digest>> stepKeys) {
    this.stepKeys = stepKeys;
  }

  /**
   * An instance would refuse the first attempt of a new task whose id it knows with a later one.
   * And a slot that has stayed loaded would answer it with the outcome of the earlier task.
   */
  void addInstance(ComponentState instance, boolean isStillLoaded) {
    instance.attempts().oldestFirst().stream()
        .filter(holder -> isStillLoaded || holder.attempt() > 1)
        .forEach(holder -> addTask(holder.task().value()));
  }

  /** A schedule would start an open run again if that were gone. */
  void addSchedule(ScheduleState schedule) {
    runs.addAll(schedule.runs().open());
    if (schedule.set() != null) {
      addPlan(schedule.rule().plan());
    }
  }

  /** Takes the next event of any task; {@code isRecent} if it is not sealed. */
  void addTaskEvent(StoredRow row, boolean isRecent) {
    awaited.add(row.envelope());
    if (isRecent) {
      String task = Retained.nameOf(row.persistenceId());
      addStep(task);
      jobOf(task).ifPresent(jobsOfRecentTasks::add);
    }
  }

  /** Keeps the keys of the tasks that others await; call it after the last event of a task. */
  void endTaskEvents() {
    awaited.all().map(Retained::nameOf).forEach(this::addStep);
  }

  /** Keeps a task, and the others with its key, of which one may have replaced its result. */
  void addTask(String task) {
    tasks.add(task);
    addStep(task);
  }

  void addRun(String run, StepsRecorded recorded) {
    tasks.add(run);
    recorded.steps().forEach(step -> step.changed().forEach(item -> addStep(item.task())));
  }

  /** Keeps a job; {@code retries} is read only if its items are named after their work. */
  void addJob(JobName name, JobPlan plan, Supplier<List<JobEvent.Retried>> retries) {
    if (!jobs.add(name)) {
      return;
    }
    addPlan(plan);
    if (plan.recipe() != null) {
      Stream.concat(Stream.of(plan), retries.get().stream().map(retry -> retry.appliedTo(plan)))
          .distinct()
          .flatMap(stepKeys)
          .forEach(key -> addStep(TaskOrigin.Step.idOf(key, 1).value()));
    }
  }

  private void addPlan(JobPlan plan) {
    plan.pages().forEach(page -> pages.add(page.digest().hex()));
    plan.template().work().options().predecessors().forEach(task -> addTask(task.value()));
  }

  private void addStep(String task) {
    bitOf(task).ifPresent(steps::set);
  }

  /** The tasks of one key share a bit, since a search counts up from the first. */
  private static Optional<Integer> bitOf(String task) {
    return TaskOrigin.claimedBy(task, TaskOrigin.Step.class)
        .map(step -> Math.floorMod(step.key().hashCode(), STEP_BITS));
  }

  /** The id suffices: any task that has it keeps a job from using it. */
  private static Optional<String> jobOf(String task) {
    return TaskOrigin.claimedBy(task, TaskOrigin.OfJob.class).map(TaskOrigin.OfJob::job);
  }

  boolean hasTask(String task) {
    return tasks.contains(task)
        || runs.contains(task)
        || awaited.contains(Retained.prefixOf(TaskActor.KEY) + task)
        || bitOf(task).filter(steps::get).isPresent()
        || jobOf(task).map(JobName::new).filter(jobs::contains).isPresent();
  }

  /** A task that stayed without its job would keep a new job from taking that name. */
  Set<String> neededJobs() {
    Set<String> names = new HashSet<>(runs);
    names.addAll(jobsOfRecentTasks);
    Stream.concat(tasks.stream(), awaited.all().map(Retained::nameOf))
        .flatMap(NeededWork::jobsIn)
        .forEach(names::add);
    return names;
  }

  /** The id of an item names its job, and as a predecessor {@code job.NAME} is a whole job. */
  private static Stream<String> jobsIn(String task) {
    return Stream.concat(jobOf(task).stream(), TaskOrigin.OfJob.nameIn(task).stream());
  }

  boolean hasPage(String digest) {
    return pages.contains(digest);
  }
}
