package io.mycelium.actors.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.KeptFiles;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskFailure;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.KilledProcesses;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.FileNames;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.FailureCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Makes the task of a {@link Batch}, and derives its items from it. Pure. */
public final class BatchTasks {
  /** A batch's inputs and outputs stay on its node until its end. */
  public static final long MAX_FILE_BYTES = 256L << 20;

  /** Added to the time limit for each item, to stop its program. */
  private static final Duration TO_STOP = Duration.ofMinutes(1);

  private BatchTasks() {}

  /**
   * The task for as many of these items as fit into one; empty if that is none.
   *
   * @param template that of the job, with its input decrypted
   */
  public static Optional<NetworkTask> of(
      JobState job, NetworkTask template, SortedMap<Integer, ItemPage.Item> items) {
    Work work = template.work();
    List<Batch.Member> members = new ArrayList<>();
    Batch batch =
        new Batch(job.submitter().trace(), work.timeLimit().toMillis(), work.input(), members);
    List<TaskFile> files = new ArrayList<>(work.files());
    long inputBytes = Batch.json(batch).length;
    long fileBytes = 0;
    for (Map.Entry<Integer, ItemPage.Item> item : items.entrySet()) {
      Batch.Member member = new Batch.Member(item.getKey() + 1, item.getValue().input());
      List<TaskFile> own =
          item.getValue().files().stream()
              .map(
                  file ->
                      TaskFile.of(Batch.filePrefix(member.number()) + file.name(), file.content()))
              .toList();
      long withInput = inputBytes + Batch.json(member).length + 1;
      long withFiles = fileBytes + own.stream().mapToLong(TaskFile::sizeBytes).sum();
      if (withInput <= TaskContext.MAX_INPUT_BYTES
          && withFiles <= MAX_FILE_BYTES
          && fits(files.size(), own.stream().map(TaskFile::name).toList())) {
        members.add(member);
        files.addAll(own);
        inputBytes = withInput;
        fileBytes = withFiles;
      }
    }
    if (members.isEmpty() || work.files().stream().anyMatch(file -> file.name().startsWith("#"))) {
      return Optional.empty();
    }
    Duration limit =
        Collections.min(
            List.of(
                work.timeLimit().plus(TO_STOP).multipliedBy(members.size()), Work.MAX_TIME_LIMIT));
    return Optional.of(
        template.with(
            changed(work, Batch.json(batch), limit, files).with(work.options().withoutRetries())));
  }

  /** Whether a batch with this many input or output files can also have those with these names. */
  public static boolean fits(int files, Collection<String> names) {
    return files + names.size() <= FileNames.MAX_FILES
        && names.stream().allMatch(name -> name.getBytes(UTF_8).length <= FileNames.MAX_NAME_BYTES);
  }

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
