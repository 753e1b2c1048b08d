package io.mycelium.node.erasure;

import static java.util.function.Predicate.not;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.event.TaskOrigin.OfJob;
import io.mycelium.actors.event.TaskOrigin.ScheduledRun;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.erasure.NamedFiles;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.content.StepLinks;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds what a request erases, by the events that are left and by the names of the keys. Changes
 * nothing. Calls block, and throw their refusals.
 */
record Targets(EntityEvents events, PlanKeys plans, StoredTaskKeys keys, Namesakes namesakes) {
  private static final int MAX_NOTED = 20;

  /**
   * A task with its steps. For an item or a batch of an erasable job, also their inputs.
   *
   * @param all whether sealed work with the same id may be erased
   */
  Target task(TaskId task, boolean all) {
    Optional<OfJob> item = isForeign(task) ? Optional.empty() : itemsOf(task);
    Optional<Target> items = item.flatMap(range -> items(range, all));
    if (items.isPresent()) {
      return items.get();
    }
    List<String> links = new StepLinks(plans.records()).of(task);
    Optional<TaskEvent.Submitted> first = events.submission(task);
    Optional<byte[]> key = keys.read(task);
    boolean isPlain =
        first.isPresent()
            ? first.get().encryption() == null
            : item.flatMap(range -> events.plan(new JobName(range.job())))
                .filter(not(JobPlan::isErasable))
                .isPresent();
    if (isPlain) {
      boolean hasSealedWork =
          namesakes.arePossible()
              && (key.isPresent() || !links.isEmpty() || (all && wasAsked(task)));
      if (!hasSealedWork || !all) {
        throw plain("task " + task, ", or by a service or resident", hasSealedWork);
      }
    } else if (!all && key.isPresent()) {
      namesakes.requireOneTask(task, key.get());
    }
    if (first.isEmpty() && links.isEmpty() && key.isEmpty() && !wasAsked(task)) {
      throw events.isArchived(task)
          ? new ApiException(
              ApiError.CONFLICT,
              "task %s has no key, and is in an archive that this node lacks; put it back, or ask the machine that has it"
                  .formatted(task))
          : new ApiException(
              ApiError.NOT_FOUND, "there is no task '%s'; give its whole id".formatted(task));
    }
    return new Target(
        task,
        withSteps(Stream.of(task), links),
        Set.of(),
        links,
        () -> {},
        first.isPresent() && TaskOrigin.of(task, first.get().cause()) instanceof ScheduledRun
            ? notesOfRun(task.value())
            : List.of());
  }

  /** Empty unless the job has keys for the items of this task. */
  private Optional<Target> items(OfJob range, boolean all) {
    JobName job = new JobName(range.job());
    TaskId task = range.task();
    Found found = find(job::equals, _ -> false, taskNames(job.taskPrefix()));
    int from = range.first();
    int to = range.last() + 1;
    List<String> pages = plans.withItems(found.plans(), from, to);
    if (pages.isEmpty() || (range instanceof TaskOrigin.Batch && !found.tasks().contains(task))) {
      return Optional.empty();
    }
    requireEnded(job::equals);
    Optional<JobPlan> present = events.plan(job);
    Predicate<TaskId> within =
        id -> itemsOf(id).filter(other -> other.first() >= from && other.last() < to).isPresent();
    Set<TaskId> tasks =
        found.tasks().stream().filter(within).collect(Collectors.toCollection(TreeSet::new));
    if (!all) {
      namesakes.requireNoForeign(tasks, List.of(job.taskPrefix()), keys);
      namesakes.requireOneJob(job, present, pages);
    }
    for (TaskId batch : found.tasks()) {
      OfJob other = itemsOf(batch).orElseThrow();
      if (!within.test(batch) && other.first() <= from && other.last() >= from) {
        throw new ApiException(
            ApiError.CONFLICT,
            "%s shares its key with the other items of its batch; erase them all with 'mycelium task erase %s'"
                .formatted(task, batch));
      }
    }
    List<String> links =
        found.links().stream()
            .filter(name -> StepLinks.userOf(name).filter(within).isPresent())
            .toList();
    return Optional.of(
        new Target(
            task,
            withSteps(tasks.stream(), links),
            namesakes.read(
                work ->
                    notEmpty(
                        Stream.concat(present.stream(), work.plans(job).stream())
                            .filter(JobPlan::isErasable)
                            .flatMap(
                                plan ->
                                    NamedFiles.ofItems(
                                        plan,
                                        item -> item >= from && item < to,
                                        events.pages(work))))),
            links,
            () -> plans.destroyItems(pages, from, to),
            notesOfRun(job.value())));
  }

  /** Includes sealed tasks, because a repeated erasure can no longer find them by their keys. */
  private Stream<String> taskNames(String start) {
    return Stream.concat(
        events.names(TaskActor.KEY, start), namesakes.read(work -> work.taskNames(start)).stream());
  }

  /** The items that an id stands for. Keys and sealed tasks are found by their ids alone. */
  private static Optional<OfJob> itemsOf(TaskId task) {
    return TaskOrigin.claimedBy(task).as(OfJob.class);
  }

  /** A job with its tasks and their steps; {@code all} as for a task. */
  Target job(JobName job, boolean all) {
    TaskId id = OfJob.idOf(job.value());
    Optional<JobPlan> plan = events.plan(job);
    if (plan.isPresent() && !plan.get().isErasable()) {
      return sealedJobsOnly(id, job, all);
    }
    requireEnded(job::equals);
    Found found = find(job::equals, _ -> false, taskNames(job.taskPrefix()));
    List<JobPlan> earlier = namesakes.read(work -> work.plans(job));
    if (plan.isEmpty() && found.isEmpty() && !wasAsked(id)) {
      throw !earlier.isEmpty() && earlier.stream().noneMatch(JobPlan::isErasable)
          ? plain("job " + job, "", false)
          : new ApiException(
              ApiError.NOT_FOUND,
              "there is no job '%s' with keys; 'mycelium get jobs' lists the jobs".formatted(job));
    }
    if (!all) {
      namesakes.requireNoForeign(found.tasks(), List.of(job.taskPrefix()), keys);
      namesakes.requireOneJob(job, plan, found.plans());
    }
    return whole(
        id, found, Stream.concat(plan.stream(), earlier.stream()), notesOfRun(job.value()));
  }

  /** The current job of this name is unencrypted, so only earlier, sealed ones can be erased. */
  private Target sealedJobsOnly(TaskId id, JobName job, boolean all) {
    Found found =
        find(
            job::equals,
            _ -> false,
            namesakes.read(work -> work.taskNames(job.taskPrefix())).stream());
    boolean hasSealedWork = namesakes.arePossible() && (!found.isEmpty() || (all && wasAsked(id)));
    if (!hasSealedWork || !all) {
      throw plain("job " + job, "", hasSealedWork);
    }
    requireEnded(job::equals);
    return whole(
        id,
        found,
        namesakes.read(work -> work.plans(job)).stream(),
        List.of("the current job %s is unencrypted and can't be erased".formatted(job)));
  }

  private static Optional<String> scheduleOf(String run) {
    return TaskOrigin.claimedBy(run, ScheduledRun.class).map(ScheduledRun::schedule);
  }

  private static List<String> notesOfRun(String run) {
    return scheduleOf(run).stream()
        .map(
            name ->
                "schedule %s and its other runs keep their inputs until 'mycelium schedule erase %s'"
                    .formatted(name, name))
        .toList();
  }

  /**
   * A schedule with all its rules, their checks and its runs, also those from before a removal;
   * {@code all} as for a task.
   */
  Target schedule(ScheduleName schedule, boolean all) {
    TaskId id = TaskOrigin.ScheduledRun.idOf(schedule.value());
    Predicate<String> isRun = run -> scheduleOf(run).filter(schedule.value()::equals).isPresent();
    Predicate<String> isCheck = task -> ScheduleName.ofCheck(task).equals(Optional.of(schedule));
    List<JobPlan> rules = events.plans(schedule);
    requireEnded(job -> isRun.test(job.value()));
    List<String> prefixes = List.of(schedule + ".", OfJob.idOf(schedule.value()) + ".");
    Found found =
        find(
            job -> isRun.test(job.value()),
            isRun.or(isCheck).or(name -> name.startsWith(PlanKeys.owner(schedule))),
            prefixes.stream().flatMap(this::taskNames));
    // A refused request to add the schedule leaves only its check.
    boolean hasKeys =
        !found.plans().isEmpty()
            || rules.stream().anyMatch(JobPlan::isErasable)
            || found.tasks().stream()
                .anyMatch(task -> isCheck.test(task.value()) && keys.read(task).isPresent());
    if (!hasKeys && !wasAsked(id)) {
      throw rules.isEmpty()
          ? new ApiException(
              ApiError.NOT_FOUND,
              "there is no schedule '%s' with keys; 'mycelium get schedules' lists the schedules"
                  .formatted(schedule))
          : plain("schedule " + schedule, "", false);
    }
    if (!all) {
      namesakes.requireNoForeign(found.tasks(), prefixes, keys);
    }
    List<String> notes =
        rules.stream().allMatch(JobPlan::isErasable)
            ? List.of()
            : List.of(
                "an input that the schedule was given without tasks.erasable is unencrypted and can't be erased");
    return whole(
        id,
        found,
        Stream.concat(rules.stream(), namesakes.read(work -> work.plans(schedule)).stream()),
        notes);
  }

  private Target whole(TaskId id, Found found, Stream<JobPlan> stored, List<String> notes) {
    Set<TaskFile> files =
        namesakes.read(
            work ->
                notEmpty(
                    stored
                        .filter(JobPlan::isErasable)
                        .flatMap(plan -> NamedFiles.ofPlan(plan, _ -> true, events.pages(work)))));
    return new Target(
        id,
        withSteps(found.tasks().stream(), found.links()),
        files,
        found.links(),
        () -> plans.destroy(found.plans()),
        Stream.concat(notes.stream(), notesOfSpared(found.spared())).toList());
  }

  /** A spared task may share its key with a sealed item or run of the same id, which then stays. */
  private Stream<String> notesOfSpared(Set<TaskId> spared) {
    return spared.stream()
        .filter(task -> keys.read(task).isPresent() && namesakes.arePossible())
        .limit(MAX_NOTED)
        .map(
            task ->
                "task %s is other work and stays, as does a sealed item or run with its id; 'mycelium task erase %s --all' erases both"
                    .formatted(task, task));
  }

  /**
   * The tasks of some jobs or runs, and the names of the records of their plans and steps.
   *
   * @param spared the tasks of other work in the journal that have such ids
   */
  private record Found(
      Set<TaskId> tasks, List<String> plans, List<String> links, Set<TaskId> spared) {
    boolean isEmpty() {
      return tasks.isEmpty() && plans.isEmpty() && links.isEmpty();
    }
  }

  /**
   * Searches all keys.
   *
   * @param others further tasks and records, by their names
   * @param withEvents the ids of tasks that may belong to them
   */
  private Found find(Predicate<JobName> jobs, Predicate<String> others, Stream<String> withEvents) {
    Predicate<TaskId> isOwn =
        task ->
            others.test(task.value())
                || itemsOf(task).map(range -> new JobName(range.job())).filter(jobs).isPresent();
    Found found = new Found(new TreeSet<>(), new ArrayList<>(), new ArrayList<>(), new TreeSet<>());
    plans
        .records()
        .forEachName(
            name -> {
              if (StepLinks.userOf(name).filter(isOwn).isPresent()) {
                found.links().add(name);
              } else if (KeyRecords.taskOf(name).isPresent()) {
                KeyRecords.taskOf(name).filter(isOwn).ifPresent(found.tasks()::add);
              } else if (others.test(name) || PlanKeys.jobOf(name).filter(jobs).isPresent()) {
                found.plans().add(name);
              }
            });
    withEvents.map(TaskId::new).filter(isOwn).forEach(found.tasks()::add);
    // Tasks of other work are spared. But a key under the id of an unencrypted one belongs to an
    // earlier, sealed task, and must still be destroyed.
    found.tasks().stream()
        .filter(this::isForeign)
        .filter(task -> !events.isPlain(task) || keys.read(task).isEmpty())
        .forEach(found.spared()::add);
    found.tasks().removeAll(found.spared());
    found
        .links()
        .removeIf(name -> StepLinks.userOf(name).filter(found.spared()::contains).isPresent());
    return found;
  }

  /** Whether somebody has given a task of their own the id of an item or a run. */
  private boolean isForeign(TaskId task) {
    return events.submission(task).filter(Namesakes::isForeign).isPresent();
  }

  /** Refuses open tasks, and steps that an open run uses. */
  private List<TaskId> withSteps(Stream<TaskId> own, List<String> links) {
    Set<TaskId> all = new LinkedHashSet<>(own.toList());
    links.stream().map(StepLinks::stepOf).forEach(all::add);
    boolean hasSteps =
        all.stream().anyMatch(task -> TaskOrigin.claimedBy(task) instanceof TaskOrigin.Step);
    List<TaskId> open = events.open(TaskActor.KEY).map(TaskId::new).toList();
    open.stream()
        .filter(all::contains)
        .findFirst()
        .ifPresent(
            task -> {
              throw open(task);
            });
    for (TaskId run : open) {
      if (hasSteps
          && events.hasSteps(run.value())
          && new StepLinks(plans.records())
              .of(run).stream().map(StepLinks::stepOf).anyMatch(all::contains)) {
        throw new ApiException(
            ApiError.CONFLICT,
            "the open run %s uses a step that would be erased; wait for it, or run 'mycelium task cancel %s --wait'"
                .formatted(run, run));
      }
    }
    return List.copyOf(all);
  }

  private void requireEnded(Predicate<JobName> jobs) {
    Optional<JobName> open = events.open(JobActor.KEY).map(JobName::new).filter(jobs).findFirst();
    if (open.isPresent()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "job %s has not ended; wait for it, or run 'mycelium job cancel %s'"
              .formatted(open.get(), open.get()));
    }
  }

  /**
   * An entry of the log as a node may apply it late. Sealing frees ids, and one that has a key or
   * plain content by now belongs to a later task, whose logs and output must stay.
   */
  Erasure withoutLaterTasks(Erasure entry) {
    List<TaskId> erased =
        entry.tasks().stream()
            .filter(task -> keys.read(task).isEmpty())
            .filter(task -> !events.isPlain(task))
            .toList();
    return erased.isEmpty()
        ? new Erasure(entry.task(), true, 0, entry.nodes(), entry.files(), entry.untilMs())
        : entry.ofAll(erased);
  }

  private boolean wasAsked(TaskId id) {
    return ErasureLog.names(events.journal(), id);
  }

  private static Set<TaskFile> notEmpty(Stream<TaskFile> files) {
    return files.filter(file -> file.sizeBytes() > 0).collect(Collectors.toSet());
  }

  private static ApiException plain(String what, String orElse, boolean hasSealedWork) {
    return new ApiException(
        ApiError.CONFLICT,
        "%s can't be erased: its content is stored unencrypted in hash-chained events, because it was submitted while tasks.erasable was off%s; 'mycelium config set tasks.erasable true' covers later work%s"
            .formatted(
                what,
                orElse,
                hasSealedWork
                    ? ". Sealed work of the same name has keys; add --all to erase that"
                    : ""));
  }

  static ApiException open(TaskId task) {
    return new ApiException(
        ApiError.CONFLICT,
        "task %s has not ended; wait for it, or run 'mycelium task cancel %s --wait'"
            .formatted(task, task));
  }
}
