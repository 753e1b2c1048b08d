package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import java.time.Duration;
import java.util.List;

/**
 * The cancellation of a task whose submission may still be on its way. A cancelled placeholder
 * takes the id, so that the submission is refused and no task runs without its owner.
 */
public final class Withdrawal {
  private static final String COMMAND = "withdraw-task";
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
        ? List.of(
            new TaskEvent.Submitted(
                task, PLACEHOLDER, BodyDigest.of(PLACEHOLDER), cause.withTask(task)),
            new TaskEvent.Cancelled(0, "withdrawn before its submission arrived"))
        : List.of();
  }
}
