package io.mycelium.actors.task;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The replies of {@link TaskActor}. */
public sealed interface TaskReply extends WireMessage {

  /** The request is persisted and will be carried out. */
  record Accepted(TaskId task, Phase phase, long attempt) implements TaskReply {}

  /** The request is refused and nothing has changed. */
  record Refused(TaskId task, Reason reason, String text) implements TaskReply {}

  /** There is no such task. */
  record Unknown(TaskId task) implements TaskReply {}

  /**
   * The current status of the task.
   *
   * @param attempt the last attempt's number; 0 before the first
   * @param node the attempt's node; null while there is none
   * @param detail why the task does not run, its progress, or why it ended
   * @param fraction the progress from 0 to 1, as last reported
   * @param nodes while the task waits for a node: why each node can't take it
   * @param log the last lines of the current attempt
   * @param linesBefore how many lines of the attempt came before these
   * @param result the result of a success, null otherwise; must not be modified
   * @param status the running attempt's structured status as JSON text, or empty
   */
  record Description(
      TaskId task,
      NetworkTask body,
      Phase phase,
      long attempt,
      @Nullable NodeId node,
      String detail,
      double fraction,
      List<Placement.NotHere> nodes,
      List<String> log,
      long linesBefore,
      byte @Nullable [] result,
      String status)
      implements TaskReply {
    /** Copies the lists, and supplies the status that a node of an earlier build omits. */
    public Description {
      nodes = List.copyOf(nodes);
      log = List.copyOf(log);
      status = Objects.requireNonNullElse(status, "");
    }

    /** A description without a status. */
    public Description(
        TaskId task,
        NetworkTask body,
        Phase phase,
        long attempt,
        @Nullable NodeId node,
        String detail,
        double fraction,
        List<Placement.NotHere> nodes,
        List<String> log,
        long linesBefore,
        byte @Nullable [] result) {
      this(task, body, phase, attempt, node, detail, fraction, nodes, log, linesBefore, result, "");
    }
  }

  /** The lifecycle phase of a task. */
  enum Phase {
    /** The task waits for an eligible node, or for room on one. */
    SUBMITTED,
    /** A node was chosen. */
    PLACED,
    /** The node is fetching and loading the task's components. */
    PREPARING,
    /** The operation runs. */
    RUNNING,
    /** The operation was told to stop. */
    CANCELLING,
    /** The task has ended with a result. */
    SUCCEEDED,
    /** The task has failed, and is not retried unless an operator asks for that. */
    FAILED,
    /** The task was stopped on request. */
    CANCELLED
  }

  /** Why a request was refused. */
  enum Reason {
    /** The id belongs to a task with another body. */
    OTHER_BODY,
    /** A component that the task loads has no release in the range. */
    NO_RELEASE,
    /** The time of {@code on-cut-off} is out of range. */
    CONTINUE_UNAVAILABLE,
    /** The task has ended. */
    ENDED,
    /** The task is open or has succeeded, so it can't be retried. */
    NOT_FAILED,
    /** Too many tasks wait for a node. */
    QUEUE_FULL
  }
}
