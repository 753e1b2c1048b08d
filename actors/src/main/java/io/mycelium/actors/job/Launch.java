package io.mycelium.actors.job;

import io.mycelium.actors.task.TaskFailure;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskWarnings;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.FailureCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of an attempt to submit an item of a job or a run of a schedule.
 *
 * @param shared the item's task if the job reuses work; else null
 */
public record Launch(Status status, String reason, @Nullable Shared shared) {
  /** The work is submitted. */
  public static final Launch OPEN = new Launch(Status.OPEN, "");

  /** The longest reason, so that a thousand failures fit into one event. */
  private static final int MAX_REASON_LENGTH = 240;

  /** How far the work is. */
  public enum Status {
    /** The fleet can't take the work now, or has not answered; the attempt is repeated. */
    DELAYED,
    /** The work is submitted, and no end is known. */
    OPEN,
    /** The work has succeeded. */
    SUCCEEDED,
    /** The work was refused, has failed or was cancelled. */
    FAILED
  }

  /** A task that is named after its work; {@code own} if this job has started it. */
  public record Shared(TaskId task, boolean own) {}

  /** Keeps the beginning of the reason's first line. */
  public Launch {
    int[] kept =
        reason.lines().findFirst().orElse("").codePoints().limit(MAX_REASON_LENGTH).toArray();
    reason = new String(kept, 0, kept.length);
  }

  /** The result for work with a task of its own. */
  public Launch(Status status, String reason) {
    this(status, reason, null);
  }

  /** The work is tried again later. */
  public static Launch delayed(String reason) {
    return new Launch(Status.DELAYED, reason);
  }

  /** The work has ended without success. */
  public static Launch failed(String reason) {
    return new Launch(Status.FAILED, reason);
  }

  /** The status of a submitted task. */
  public static Launch of(TaskReply.Description task) {
    return switch (task.phase()) {
      case SUBMITTED, PLACED, PREPARING, RUNNING, CANCELLING -> OPEN;
      case SUCCEEDED ->
          new Launch(
              Status.SUCCEEDED,
              TaskWarnings.of(task).isEmpty()
                  ? ""
                  : "it has warnings; see 'mycelium describe task %s'".formatted(task.task()));
      // The message of an erasable task must stay out of the events of its job or schedule.
      case FAILED ->
          failed(
              task.content() == null
                  ? task.detail()
                  : FailureCode.marked(
                      TaskFailure.of(task.code(), task.detail()).code(), "see its task"));
      case CANCELLED -> failed("its task was cancelled");
    };
  }

  /** Whether the work has succeeded or failed. */
  public boolean hasEnded() {
    return status == Status.SUCCEEDED || status == Status.FAILED;
  }

  /** Whether the work has succeeded without a task of this job. */
  boolean isReused() {
    return status == Status.SUCCEEDED && shared != null && !shared.own();
  }
}
