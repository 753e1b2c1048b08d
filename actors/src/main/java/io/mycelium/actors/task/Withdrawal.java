package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import java.time.Duration;
import java.util.List;

/**
 * The cancellation of a task whose submission may still be on its way. A cancelled task takes the
 * id, so that no task runs without its owner: a placeholder, or the real one if it may be retried.
 */
public final class Withdrawal {
  private static final String COMMAND = TaskOrigin.Endless.WITHDRAWAL;
  private static final NetworkTask PLACEHOLDER =
      new NetworkTask.RunComponent(
          new ComponentId("none"),
          VersionRange.ANY,
          new Work(
              "none",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofSeconds(1)));

  private Withdrawal() {}

  /** The cause that makes a {@link TaskCommand.Cancel} a withdrawal. */
  public static Cause of(Cause owner) {
    return owner.withCommand(COMMAND);
  }

  /** The events of a cancellation of a task that is not open; usually none. */
  static List<TaskEvent> events(TaskId task, TaskState state, Cause cause) {
    return state instanceof TaskState.Absent && cause.command().equals(COMMAND)
        ? cancelled(submitted(task, PLACEHOLDER, cause))
        : List.of();
  }

  /** The events that make a late submission or retry a repetition. */
  static List<TaskEvent> events(TaskId task, TaskState state, TaskCommand.Withdraw order) {
    return events(state, submitted(task, order.body(), order.cause()));
  }

  /** The same for a submission in its stored form. */
  static List<TaskEvent> events(TaskState state, TaskEvent.Submitted late) {
    Cause cause = late.cause();
    return switch (state) {
      case TaskState.Absent _ -> cancelled(late);
      case TaskState.Ended ended
          when ended.outcome() != TaskState.Outcome.SUCCEEDED
              && !ended.order().cause().equals(cause)
              && ended.order().bodyDigest().equals(late.bodyDigest()) ->
          List.of(
              new TaskEvent.Retried(ended.attempt(), cause),
              new TaskEvent.Cancelled(ended.attempt(), "withdrawn before its retry arrived"));
      case TaskState.Known _ -> List.of();
    };
  }

  private static TaskEvent.Submitted submitted(TaskId task, NetworkTask body, Cause cause) {
    return new TaskEvent.Submitted(task, body, BodyDigest.of(body), cause.withTask(task));
  }

  private static List<TaskEvent> cancelled(TaskEvent.Submitted late) {
    return List.of(late, new TaskEvent.Cancelled(0, "withdrawn before its submission arrived"));
  }
}
