package io.mycelium.actors.job;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.KeptFiles;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskFailure;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.KilledProcesses;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.FailureCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Derives the items of a {@link Batch} from its task. Pure. */
public final class BatchTasks {
  private BatchTasks() {}

  private static Work changed(Work work, byte[] input, Duration limit, List<TaskFile> files) {
    return new Work(
        work.operation(),
        input,
        work.requirements(),
        work.onCutOff(),
        limit,
        files,
        work.options().unbatched());
  }

  /** The ends that an ended batch decides, by item. Every other item runs in a task of its own. */
  static Map<Integer, Launch> outcomes(TaskReply.Description task, JobState job) {
    Map<Integer, Launch> ends = new HashMap<>();
    items(task)
        .forEach(
            (item, its) -> {
              // The batch's result says that it has succeeded, so only its own task can fail.
              if (its.phase() != TaskReply.Phase.SUCCEEDED
                  || !KilledProcesses.spoil(its.body().work().options(), its.outputs())) {
                ends.put(item, Launch.of(its));
              }
            });
    boolean failuresStand =
        !ends.isEmpty()
            && Batch.of(task.body().work().input()).request().equals(job.submitter().trace())
            && (task.phase() == TaskReply.Phase.CANCELLED
                || job.plan().template().work().options().retries() == 0);
    ends.values().removeIf(end -> end.status() == Launch.Status.FAILED && !failuresStand);
    return ends;
  }

  /** The items of a batch as tasks, without those that it has left to tasks of their own. */
  public static Map<Integer, TaskReply.Description> items(TaskReply.Description task) {
    Work work = task.body().work();
    if (work.options().batch() == null
        || task.phase() == TaskReply.Phase.FAILED
        || task.content() == TaskReply.Content.ERASED) {
      return Map.of();
    }
    JobName job =
        new JobName(
            TaskOrigin.claimedBy(task.task().value(), TaskOrigin.Batch.class).orElseThrow().job());
    Batch batch = Batch.of(work.input());
    Batch.ItemFiles inputs = new Batch.ItemFiles(work.files());
    Batch.ItemFiles outputs = new Batch.ItemFiles(task.outputs());
    Map<Integer, Batch.Outcome> outcomes = new HashMap<>();
    Optional.ofNullable(task.result())
        .map(Batch::outcomes)
        .orElse(List.of())
        .forEach(each -> outcomes.put(each.number(), each));
    Map<Integer, TaskReply.Description> items = new HashMap<>();
    for (Batch.Member member : batch.items()) {
      int number = member.number();
      if (task.phase() != TaskReply.Phase.SUCCEEDED || outcomes.containsKey(number)) {
        Work own =
            changed(
                work,
                batch.inputOf(member),
                Duration.ofMillis(Math.max(1, batch.timeLimitMs())),
                inputs.all(number));
        items.put(
            number - 1,
            item(task, job.task(number - 1), own, outputs.own(number), outcomes.get(number)));
      }
    }
    return items;
  }

  /** An item of a batch that is archived or erased; empty for any other batch. */
  public static Optional<TaskReply.Description> gone(TaskReply.Description task, TaskId id) {
    return Optional.of(task)
        .filter(
            _ ->
                task.content() == TaskReply.Content.ERASED
                    || TaskFailure.of(task.code(), task.detail()).is(FailureCode.ARCHIVED))
        .map(_ -> item(task, id, task.body().work(), List.of(), null));
  }

  private static TaskReply.Description item(
      TaskReply.Description batch,
      TaskId id,
      Work work,
      List<TaskFile> outputs,
      Batch.@Nullable Outcome outcome) {
    String failure = outcome == null ? null : outcome.failure();
    List<TaskFile> shown = new ArrayList<>();
    List<TaskEvent.LogKept> logs = new ArrayList<>(batch.logs());
    for (TaskFile file : outputs) {
      if (failure != null && file.name().equals(Batch.STDOUT)) {
        logs.addFirst(
            new TaskEvent.LogKept(batch.attempt(), TaskFile.of(KeptFiles.STDOUT, file.content())));
      } else {
        shown.add(file);
      }
    }
    return new TaskReply.Description(
        id,
        batch.body().with(work),
        failure == null ? batch.phase() : TaskReply.Phase.FAILED,
        batch.attempt(),
        batch.node(),
        failure == null ? batch.detail() : failure,
        batch.fraction(),
        batch.nodes(),
        List.of(),
        0,
        outcome == null ? null : outcome.result(),
        "",
        shown,
        logs,
        batch.version(),
        batch.past(),
        null,
        batch.content(),
        batch.code());
  }
}
