package io.mycelium.node.erasure;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCipher;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.TaskId;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.audit.retention.Retained;
import io.mycelium.distribution.extension.BundledExtensions;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sealing frees ids and names, and an erasure finds keys by those. So it also reaches earlier work
 * of the same name, which the request must allow. Calls block.
 *
 * @param sealed opens the journal with its sealed files
 */
record Namesakes(JournalReader journal, Supplier<SealedJournal> sealed) {
  /** Whether a name may have been used twice. */
  boolean arePossible() {
    return SealLog.sealedIndex(journal) > 0;
  }

  /** Reads from the sealed files that this node can get. */
  <T> T read(Function<SealedWork, T> reader) {
    try (SealedWork work = new SealedWork(sealed.get())) {
      return reader.apply(work);
    }
  }

  /** Refuses a key that several tasks have used. Only the sealed files tell. */
  void requireOneTask(TaskId task, byte[] key) {
    String id = Retained.prefixOf(TaskActor.KEY) + task;
    List<StoredRow> firsts = new ArrayList<>(journal.events(id, 1, 1, 1));
    try (SealedJournal files = sealed.get()) {
      firsts.addAll(files.firstEvents(id));
    } catch (AuditException e) {
      throw new ApiException(
          ApiError.CONFLICT,
          "nothing was erased, because an earlier task %s may have the same key, and %s; or add --all to erase every task with this id"
              .formatted(task, e.getMessage()));
    }
    requireOne(
        "task " + task, firsts.stream().filter(row -> hasKey(row, key)).map(StoredRow::ordering));
  }

  /**
   * Refuses the key of a sealed task to which somebody gave the id of an item or a run.
   *
   * @param prefixes each of the ids begins with one of them
   */
  void requireNoForeign(Set<TaskId> tasks, List<String> prefixes, StoredTaskKeys keys) {
    if (tasks.isEmpty() || !arePossible()) {
      return;
    }
    Set<TaskId> foreign = new TreeSet<>();
    Consumer<StoredRow> note =
        row -> {
          TaskId task = new TaskId(Retained.nameOf(row.persistenceId()));
          if (tasks.contains(task)
              && TaskActor.EVENTS.decode(row.envelope().payload())
                  instanceof TaskEvent.Submitted first
              && isForeign(first)
              && keys.read(task).filter(key -> hasKey(row, key)).isPresent()) {
            foreign.add(task);
          }
        };
    try (SealedJournal files = sealed.get()) {
      prefixes.forEach(start -> files.forEachFirst(Retained.prefixOf(TaskActor.KEY) + start, note));
    } catch (AuditException e) {
      throw new ApiException(
          ApiError.CONFLICT,
          "nothing was erased, because a sealed task of other work may have the id of an item or a run, and %s; or add --all to erase every task with such an id"
              .formatted(e.getMessage()));
    }
    if (!foreign.isEmpty()) {
      throw new ApiException(
          ApiError.CONFLICT,
          "nothing was erased, because %d sealed tasks of other work have the id of an item or a run, first %s; add --all to erase them too, with all sealed work of the same name"
              .formatted(foreign.size(), foreign.iterator().next()));
    }
  }

  /** Whether a task is none of a job's items, and none of a schedule's runs or checks. */
  static boolean isForeign(TaskEvent.Submitted first) {
    TaskOrigin origin = TaskOrigin.of(first.task(), first.cause());
    return !(origin instanceof TaskOrigin.OfJob || origin instanceof TaskOrigin.ScheduledRun)
        && !isCheck(first);
  }

  /** Anybody may use the id of a check, so the operation counts too. */
  private static boolean isCheck(TaskEvent.Submitted first) {
    return ScheduleName.ofCheck(first.task().value()).isPresent()
        && BundledExtensions.isCheck(
            first.body().loads().getFirst().component(), first.body().work().operation());
  }

  private static boolean hasKey(StoredRow first, byte[] key) {
    return TaskActor.EVENTS.decode(first.envelope().payload()) instanceof TaskEvent.Submitted task
        && Optional.ofNullable(task.encryption())
            .flatMap(header -> TaskCipher.of(key, header))
            .isPresent();
  }

  /**
   * Refuses the keys of several jobs.
   *
   * @param present the plan of the job that the journal has
   * @param records the names of the records of all plans with the job's name
   */
  void requireOneJob(JobName job, Optional<JobPlan> present, List<String> records) {
    if (arePossible()) {
      requireOne(
          "job " + job,
          Stream.concat(
              present.map(plan -> Objects.requireNonNullElse(plan.keys(), "plain")).stream(),
              records.stream().map(PlanKeys::planOf)));
    }
  }

  private static void requireOne(String what, Stream<?> uses) {
    long count = uses.distinct().count();
    if (count > 1) {
      throw new ApiException(
          ApiError.CONFLICT,
          "nothing was erased, because '%s' names %d submissions, of which the earlier ones are sealed; add --all to erase all that are erasable"
              .formatted(what, count));
    }
  }
}
