package io.mycelium.actors.task;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.health.Health;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The replies of {@link TaskActor}. */
public sealed interface TaskReply extends WireMessage {

  /** The request is persisted and will be carried out. */
  record Accepted(TaskId task, Phase phase, long attempt) implements TaskReply {}

  /**
   * The request is refused and nothing has changed.
   *
   * @param ownRelease for {@code NO_RELEASE}: whether a component that the task names lacks it, and
   *     not a provider; null for other reasons
   */
  record Refused(TaskId task, Reason reason, String text, @Nullable Boolean ownRelease)
      implements TaskReply {
    /** A refusal for another reason than a release. */
    public Refused(TaskId task, Reason reason, String text) {
      this(task, reason, text, null);
    }

    /** Whether the task's node knows no release of a component that the task names. */
    public boolean lacksOwnRelease() {
      return Boolean.TRUE.equals(ownRelease);
    }
  }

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
   * @param log always empty
   * @param linesBefore always 0
   * @param result the result of a success, null otherwise; must not be modified
   * @param status the running attempt's structured status as JSON text, or empty
   * @param outputs the output files of an ended task
   * @param logs the stored logs of ended attempts
   * @param version the release that an ended task ran last; null if it did not run
   * @param past null if the task is archived, and from a node of an earlier build
   * @param health of the running attempt; null without a health check, or until the node reports
   * @param code of a failed or archived task, as in {@link TaskFailure#of(String, String)}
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
      String status,
      List<TaskFile> outputs,
      List<TaskEvent.LogKept> logs,
      @Nullable Version version,
      @Nullable Past past,
      @Nullable Health health,
      @Added @Nullable Content content,
      @Nullable String code)
      implements TaskReply {
    /** Copies the lists, and supplies the fields that a node of an earlier build omits. */
    public Description {
      nodes = List.copyOf(nodes);
      // COMPAT(0.6): drop log and linesBefore. 0.4.0 fails on a description without a log.
      log = List.copyOf(Objects.requireNonNullElse(log, List.of()));
      status = Objects.requireNonNullElse(status, "");
      outputs = List.copyOf(Objects.requireNonNullElse(outputs, List.of()));
      logs = List.copyOf(Objects.requireNonNullElse(logs, List.of()));
    }

    /** A description without a status and files. */
    public Description(
        TaskId task,
        NetworkTask body,
        Phase phase,
        long attempt,
        @Nullable NodeId node,
        String detail,
        double fraction,
        List<Placement.NotHere> nodes,
        byte @Nullable [] result) {
      this(
          task, body, phase, attempt, node, detail, fraction, nodes, List.of(), 0, result, "",
          List.of(), List.of(), null, null, null, null, null);
    }

    /** Whether the task has succeeded, has failed or was cancelled. */
    public boolean hasEnded() {
      return phase == Phase.SUCCEEDED || phase == Phase.FAILED || phase == Phase.CANCELLED;
    }

    /** Whether the attempt waits for its adoption; its phase is then still {@code RUNNING}. */
    public boolean awaitsAdoption() {
      return past != null && past.pauses() != null && past.pauses().waitsUntil() != null;
    }

    /** A copy with a status, a past, and the state's files and release. */
    public Description with(TaskState.Known state, String status, @Nullable Past past) {
      return with(state, status, past, null);
    }

    Description with(
        TaskState.Known state, String status, @Nullable Past past, @Nullable Health health) {
      TaskState.Ended ended = state instanceof TaskState.Ended end ? end : null;
      return new Description(
          task,
          body,
          phase,
          attempt,
          node,
          detail,
          fraction,
          nodes,
          log,
          linesBefore,
          result,
          status,
          ended == null ? List.of() : ended.outputs(),
          state.order().logs(),
          ended == null ? null : ended.version(),
          past,
          health,
          content,
          ended == null ? null : ended.code());
    }

    /** A copy with other content. */
    Description with(Work work, String reason, byte @Nullable [] outcome, Content kind) {
      return new Description(
          task,
          body.with(work),
          phase,
          attempt,
          node,
          reason,
          fraction,
          nodes,
          log,
          linesBefore,
          outcome,
          status,
          outputs,
          logs,
          version,
          past,
          health,
          kind,
          code);
    }
  }

  /**
   * The facts of a task that its events have and its state has not.
   *
   * @param submittedMs the time of its submission
   * @param lastNode the node of its current or final attempt; null if it waits, or ended waiting
   * @param pauses null if that attempt was never paused
   * @param usage of the last attempt; null while it is open, or if it was not measured
   */
  record Past(
      long submittedMs,
      @Nullable NodeId lastNode,
      @Added @Nullable String principal,
      @Added @Nullable Version version,
      @Added @Nullable Pauses pauses,
      @Added @Nullable AttemptUsage usage) {

    /** The past of a task that was never paused or measured. */
    public Past(
        long submittedMs,
        @Nullable NodeId lastNode,
        @Nullable String principal,
        @Nullable Version version) {
      this(submittedMs, lastNode, principal, version, null, null);
    }
  }

  /**
   * The pauses of an attempt.
   *
   * @param adoptions how many have ended with its adoption
   * @param waitsUntil the deadline of the current one; null if the attempt is not paused
   */
  record Pauses(int adoptions, @Nullable Instant waitsUntil) {}

  /** The state of an erasable task's input and result. */
  enum Content {
    /** The key exists, and the reply has the decrypted content. */
    ERASABLE,
    /** The task's key is destroyed. */
    ERASED,
    /** The reader has no key. */
    ENCRYPTED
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
