package io.mycelium.actors.task;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.FileLists;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.exec.KilledMarker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The rules for a waiting task when a task of its option {@code after} ends. */
public final class PredecessorDecisions {
  static final String FAILED = "predecessor-failed";
  static final String UNAVAILABLE = "inputs-unavailable";

  private PredecessorDecisions() {}

  /** The event for a predecessor's reply; empty while that task is open. */
  static Optional<TaskEvent> heard(TaskState.Waiting waiting, TaskId predecessor, TaskReply reply) {
    if (!(reply instanceof TaskReply.Description task)) {
      return failed(FAILED, "predecessor %s does not exist".formatted(predecessor));
    }
    return switch (task.phase()) {
      case SUBMITTED, PLACED, PREPARING, RUNNING, CANCELLING -> Optional.empty();
      case CANCELLED ->
          // The message of an erasable task must stay out of other tasks' events.
          failed(
              FAILED,
              "predecessor %s was cancelled%s"
                  .formatted(predecessor, task.content() == null ? ": " + task.detail() : ""));
      case FAILED -> {
        TaskFailure why = TaskFailure.of(task.code(), task.detail());
        // The first failure is passed on as it is, so that a long chain does not cut it off.
        yield failed(
            FAILED,
            why.code().equals(FAILED)
                ? why.message()
                : "predecessor %s failed: %s"
                    .formatted(predecessor, task.content() == null ? why.message() : why.code()));
      }
      case SUCCEEDED -> {
        try {
          yield Optional.of(
              new TaskEvent.PredecessorSucceeded(
                  predecessor, inputs(waiting.order().body().work(), task)));
        } catch (IllegalArgumentException e) {
          yield failed(UNAVAILABLE, String.valueOf(e.getMessage()));
        }
      }
    };
  }

  /** The event for the end of the job that this predecessor stands for. */
  static Optional<TaskEvent> heard(TaskState.Waiting waiting, TaskId job, AwaitedJobs.End end) {
    if (!end.failure().isEmpty()) {
      return Optional.of(new TaskEvent.Failed(0, TaskDecisions.cut(end.failure())));
    }
    try {
      return Optional.of(
          new TaskEvent.PredecessorSucceeded(
              job, added(waiting.order().body().work(), job, "", end.outputs())));
    } catch (IllegalArgumentException e) {
      return failed(UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  /**
   * The input files that a successful predecessor adds to the work. With several predecessors, each
   * has a folder of its name, because tasks of one operation name their outputs alike.
   *
   * @throws IllegalArgumentException if its outputs are unknown or can't be added
   */
  public static List<TaskFile> inputs(Work work, TaskReply.Description predecessor) {
    TaskId id = predecessor.task();
    if (predecessor.past() == null) {
      throw new IllegalArgumentException(
          "predecessor %s is archived, and no longer lists its output files; submit its work under a new id, or give the files with --file"
              .formatted(id));
    }
    String folder = work.options().predecessors().size() == 1 ? "" : id + "/";
    return added(work, id, folder, predecessor.outputs());
  }

  private static List<TaskFile> added(Work work, TaskId id, String folder, List<TaskFile> outputs) {
    Set<TaskFile> present = Set.copyOf(work.files());
    List<TaskFile> added =
        outputs.stream()
            .filter(file -> !file.name().equals(KilledMarker.NAME))
            .map(file -> TaskFile.of(folder + file.name(), file.content()))
            .map(file -> beside(work.files(), file))
            .filter(file -> !present.contains(file))
            .toList();
    try {
      FileLists.checkPacked(
          Stream.concat(work.files().stream(), added.stream()).map(TaskFile::name).toList());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the outputs of predecessor %s can't become inputs: %s".formatted(id, e.getMessage()), e);
    }
    return added;
  }

  /** The task's own lists are numbered from 1 too, so those of a predecessor follow them. */
  private static TaskFile beside(List<TaskFile> own, TaskFile added) {
    String name = added.name();
    if (!FileLists.isList(name)) {
      return added;
    }
    int digits = name.lastIndexOf('-') + 1;
    String stem = name.substring(0, digits);
    List<TaskFile> lists = own.stream().filter(file -> file.name().startsWith(stem)).toList();
    int number = lists.size() + Integer.parseInt(name.substring(digits));
    return lists.stream()
        .filter(list -> list.content().equals(added.content()))
        .findFirst()
        .orElse(TaskFile.of(stem + number, added.content()));
  }

  private static Optional<TaskEvent> failed(String code, String text) {
    return Optional.of(new TaskEvent.Failed(0, TaskDecisions.cut(FailureCode.marked(code, text))));
  }
}
