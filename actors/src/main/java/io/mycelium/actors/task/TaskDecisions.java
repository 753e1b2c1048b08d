package io.mycelium.actors.task;

import io.mycelium.actors.capability.MissingModules;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.placement.BaselineRules;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.KilledProcesses;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of {@link TaskActor}, as pure functions that return events. */
final class TaskDecisions {
  /** The most lost attempts that count, between a submission or retry and the outcome. */
  static final int MAX_ATTEMPTS = 8;

  /**
   * After this many attempts in a row that were lost before they ran, further ones count: loading
   * the task's components may be what ends their nodes.
   */
  static final int MAX_UNSTARTED = 16;

  /** The longest stored reason, in characters. */
  static final int MAX_REASON_LENGTH = 1_024;

  /** The backoff after the first attempt could not be prepared; it doubles each time. */
  static final Duration MIN_BACKOFF = Duration.ofMillis(500);

  /** The longest wait between two attempts. */
  static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));

  private TaskDecisions() {}

  /** The result of a submission or retry. */
  sealed interface Submission {
    /** The request is accepted, and these events are stored. */
    record New(List<TaskEvent> events) implements Submission {}

    /** The request repeats an earlier one. */
    record Same() implements Submission {}

    /** The request is refused, as in {@link TaskReply.Refused}. */
    record Refused(TaskReply.Reason reason, String text, @Nullable Boolean ownRelease)
        implements Submission {
      Refused(TaskReply.Reason reason, String text) {
        this(reason, text, null);
      }
    }
  }

  static Submission submit(
      TaskState state, TaskId task, NetworkTask body, Cause cause, FleetView view) {
    return submit(
        state,
        new TaskEvent.Submitted(task, body, BodyDigest.of(body), cause.withTask(task)),
        view);
  }

  static Submission submit(TaskState state, TaskEvent.Submitted submitted, FleetView view) {
    TaskId task = submitted.task();
    NetworkTask body = submitted.body();
    Digest digest = submitted.bodyDigest();
    if (state instanceof TaskState.Known known) {
      return known.order().bodyDigest().equals(digest)
          ? new Submission.Same()
          : new Submission.Refused(
              TaskReply.Reason.OTHER_BODY,
              "task %s exists with another body: expected=%s, actual=%s; choose another id"
                  .formatted(task, known.order().bodyDigest().hex(), digest.hex()));
    }
    Optional<String> refusal = CutOffDecisions.refusal(body);
    if (refusal.isPresent()) {
      return new Submission.Refused(TaskReply.Reason.CONTINUE_UNAVAILABLE, refusal.get());
    }

    return switch (Placement.of(task, body, view, Set.of())) {
      // The task first asks which nodes have its inputs.
      case Placement.Here _ when Placement.weighsInputs(body.work()) ->
          new Submission.New(List.of(submitted));
      case Placement.Here _ when body.work().options().defersStart() ->
          new Submission.New(List.of(submitted));
      case Placement.Here here -> new Submission.New(List.of(submitted, placed(1, here)));
      case Placement.Nowhere ignored -> new Submission.New(List.of(submitted));
      case Placement.NoRelease(String text, boolean own) ->
          new Submission.Refused(TaskReply.Reason.NO_RELEASE, text, own);
    };
  }

  /** A failed or cancelled task waits again, and is placed in the same write if possible. */
  static Submission retry(
      TaskState.Known state, Cause cause, @Nullable Baseline baseline, FleetView view) {
    TaskId task = state.order().task();
    if (state.order().cause().equals(cause.withTask(task))) {
      return new Submission.Same();
    }
    if (!(state instanceof TaskState.Ended ended)
        || ended.outcome() == TaskState.Outcome.SUCCEEDED) {
      return new Submission.Refused(
          TaskReply.Reason.NOT_FAILED,
          "task %s has %s; only a failed or cancelled task can be retried"
              .formatted(task, state instanceof TaskState.Open ? "not ended" : "succeeded"));
    }
    if (Placement.of(task, ended.order().bodyWith(baseline), view, Set.of())
        instanceof Placement.NoRelease(String text, boolean own)) {
      return new Submission.Refused(TaskReply.Reason.NO_RELEASE, text, own);
    }
    TaskEvent retried = new TaskEvent.Retried(ended.attempt(), cause.withTask(task), baseline);
    return new Submission.New(andPlaced(state, List.of(retried), view));
  }

  /** Places a waiting task, if a node can take it. */
  static List<TaskEvent> place(TaskState state, FleetView view) {
    return state instanceof TaskState.Waiting waiting
            && !waiting.losses().held()
            && !waiting.isDeferred()
            && placement(waiting, view) instanceof Placement.Here here
        ? List.of(placed(waiting.attempt() + 1, here))
        : List.of();
  }

  /** Fails a waiting task if a release of its baseline may no longer run. */
  static Optional<TaskEvent> withdrawn(
      TaskState.Waiting waiting, Duration waited, FleetView.ReleaseView view) {
    return BaselineRules.failure(waiting.order().body(), waited, view)
        .map(why -> failed(waiting.attempt(), FailureCode.LOAD_FAILED, why));
  }

  /** The node for a waiting task, or the reasons why there is none. */
  static Placement placement(TaskState.Waiting waiting, FleetView view) {
    TaskState.Order order = waiting.order();
    TaskState.NodeStart stopped = waiting.losses().stopped();
    FleetView live = stopped == null ? view : view.without(stopped.node(), stopped.incarnation());
    return Steering.firstEligible(order, order.preferred(), live)
        .map(Placement.class::cast)
        .orElseGet(() -> Placement.of(order.task(), order.body(), live, waiting.losses().on()));
  }

  /** Every lease of the attempt was granted. */
  static List<TaskEvent> granted(TaskState state, long attempt, List<Lease> leases) {
    return state instanceof TaskState.Placed placed && placed.attempt() == attempt
        ? List.of(new TaskEvent.Running(attempt, leases))
        : List.of();
  }

  /** The attempt is over without an outcome; the next one waits to be placed. */
  static List<TaskEvent> lost(TaskState state, long attempt, String reason) {
    return lost(state, attempt, reason, false);
  }

  static List<TaskEvent> lost(TaskState state, long attempt, String reason, boolean orderly) {
    if (!(state instanceof TaskState.Attempting current) || current.attempt() != attempt) {
      return List.of();
    }
    if (current instanceof TaskState.Running running && running.cancelling()) {
      String why = reason + CutOffDecisions.stillRunning(running.order().body(), !orderly);
      return List.of(
          new TaskEvent.Cancelled(attempt, cut("lost while stopping: " + why), null, true));
    }
    TaskEvent lost = new TaskEvent.AttemptLost(attempt, cut(reason), orderly);
    int counted = current.losses().counted() + 1;
    return orderly || counted < MAX_ATTEMPTS
        ? List.of(lost)
        : List.of(
            lost,
            failed(
                attempt,
                FailureCode.ATTEMPTS_EXHAUSTED,
                "lost %d attempts, the limit is %d; the last: %s"
                    .formatted(counted, MAX_ATTEMPTS, reason)));
  }

  private static TaskEvent failed(long attempt, FailureCode code, String reason) {
    return new TaskEvent.Failed(attempt, cut(reason), null, code.text(), null);
  }

  /** The node or a lease of the attempt has ended, which counts only if the attempt ran. */
  private static List<TaskEvent> interrupted(TaskState state, long attempt, String reason) {
    return state instanceof TaskState.Placed placed && placed.losses().unstarted() < MAX_UNSTARTED
        ? lost(state, attempt, reason + "; the attempt had not started, and does not count", true)
        : lost(state, attempt, reason);
  }

  /** Records a lost attempt, and places the next one in the same write if possible. */
  static List<TaskEvent> lostAndPlaced(
      TaskState state, long attempt, String reason, FleetView view) {
    return andPlaced(state, lost(state, attempt, reason), view);
  }

  static List<TaskEvent> andPlaced(TaskState state, List<TaskEvent> lost, FleetView view) {
    return lost.isEmpty()
        ? lost
        : Stream.concat(lost.stream(), place(fold(state, lost), view).stream()).toList();
  }

  /**
   * Handles a lost lease. That of an older attempt is ignored, and a component that the task does
   * not name itself can be leased again.
   */
  static List<TaskEvent> leaseLost(TaskState state, Lease lease, String reason, FleetView view) {
    return isNamed(state, lease)
        ? andPlaced(state, interrupted(state, lease.attempt(), reason), view)
        : List.of();
  }

  /**
   * Handles a lease that was lost with its node. Nodes die for many reasons, but a task that has
   * already lost an attempt may be the cause, so its later attempts run in the process tier instead
   * of a node's JVM.
   */
  static List<TaskEvent> nodeLost(TaskState state, Lease lease, String reason, FleetView view) {
    List<TaskEvent> lost = isNamed(state, lease) ? lost(state, lease.attempt(), reason) : List.of();
    boolean isSuspect =
        state instanceof TaskState.Running running
            && running.losses().counted() > 0
            // A guest runs outside the JVM, and is expected to outlive several nodes.
            && !(running.order().body() instanceof NetworkTask.HostVirtualMachine)
            && fold(state, lost) instanceof TaskState.Waiting;
    List<TaskEvent> events = isSuspect ? List.of(lost.getFirst(), isolationRaised(lease)) : lost;
    return andPlaced(state, CutOffDecisions.andHeld(state, events), withoutItsNode(state, view));
  }

  /** Ends an attempt whose node was stopped on purpose; the attempt does not count. */
  static List<TaskEvent> nodeStopped(TaskState state, long attempt, FleetView view) {
    String reason = "its node was stopped on purpose; the attempt does not count";
    return andPlaced(state, lost(state, attempt, reason, true), withoutItsNode(state, view));
  }

  /** Removes the attempt's ended incarnation from the view, which may still have its card. */
  static FleetView withoutItsNode(TaskState state, FleetView view) {
    return state instanceof TaskState.Attempting current
        ? view.without(current.node(), current.incarnation())
        : view;
  }

  /** The attempt does not count. The next one backs off, since the view has to learn of drains. */
  static List<TaskEvent> refusedByDrain(TaskState.Attempting current, String reason) {
    return lost(current, current.attempt(), reason + "; the attempt does not count", true);
  }

  /** Handles the end of the attempt's node; if the attempt had not run, the next one backs off. */
  static List<TaskEvent> nodeEnded(TaskState state, TaskCommand.NodeEnded ended, FleetView view) {
    if (ended.orderly()) {
      return nodeStopped(state, ended.attempt(), view);
    }
    return state instanceof TaskState.Running running && running.attempt() == ended.attempt()
        ? nodeLost(state, running.leases().getFirst(), ended.reason(), view)
        : interrupted(state, ended.attempt(), ended.reason());
  }

  /**
   * The node can't load a component, and waiting will not help. The cause may be its platform, keys
   * or settings, so a node that has not been tried comes next; without one the task fails.
   */
  static List<TaskEvent> loadFailed(TaskState.Attempting current, String reason, FleetView view) {
    if (reason.contains(LoadException.Reason.SANDBOX_MISSING + ": ")) {
      // The task waits for a sandbox. It stays until placement knows that this node has none.
      return view.capabilities().noPrograms(current.node()).isEmpty()
          ? List.of()
          : andPlaced(current, interrupted(current, current.attempt(), reason), view);
    }
    Optional<List<TaskEvent>> moved = movedForModule(current, reason, view);
    if (moved.isPresent()) {
      return moved.get();
    }
    List<TaskEvent> lost = lost(current, current.attempt(), reason);
    return hasUntriedNode(fold(current, lost), view)
        ? andPlaced(current, lost, view)
        : List.of(lost.getFirst(), failed(current.attempt(), FailureCode.LOAD_FAILED, reason));
  }

  /**
   * Moves the task from a worker that lacks a JDK module; empty if that is not the reason, or no
   * node is left. Workers tend to have the same runtime, so a member comes first.
   */
  private static Optional<List<TaskEvent>> movedForModule(
      TaskState.Attempting current, String reason, FleetView view) {
    if (!MissingModules.caused(reason)
        || view.nodes().stream().noneMatch(is -> is.worker() && is.node().equals(current.node()))) {
      return Optional.empty();
    }
    List<TaskEvent> lost = interrupted(current, current.attempt(), reason);
    return Stream.of(view.ofMembers(), view)
        .filter(nodes -> hasUntriedNode(fold(current, lost), nodes))
        .findFirst()
        .map(nodes -> andPlaced(current, lost, nodes));
  }

  private static boolean hasUntriedNode(TaskState state, FleetView view) {
    return state instanceof TaskState.Waiting waiting
        && placement(waiting, view.with(FleetView.Load.NONE)) instanceof Placement.Here next
        && !waiting.losses().on().contains(next.node());
  }

  static boolean isNamed(TaskState state, Lease lease) {
    return state instanceof TaskState.Attempting current
        && current.node().equals(lease.node())
        && current.names(lease.component());
  }

  /** Whether this is the current attempt, and it is placed on the node. */
  static boolean runsOn(TaskState state, long attempt, NodeId node) {
    return state instanceof TaskState.Attempting current
        && current.attempt() == attempt
        && current.node().equals(node);
  }

  private static TaskEvent isolationRaised(Lease lease) {
    return new TaskEvent.IsolationRaised(
        lease.attempt(),
        ("attempt %d of task %s was running on node %s when the node died, and an earlier"
                + " attempt was also lost")
            .formatted(lease.attempt(), lease.task(), lease.node().shortForm()));
  }

  /** Records an outcome that an older attempt reports; the state does not change. */
  static List<TaskEvent> stale(TaskState state, RunnerReport report) {
    if (!(state instanceof TaskState.Open open) || report.attempt() >= open.attempt()) {
      return List.of();
    }
    return switch (report) {
      case RunnerReport.Succeeded ignored ->
          List.of(new TaskEvent.StaleRefused(report.attempt(), open.attempt(), "succeeded"));
      case RunnerReport.Failed failed ->
          List.of(
              new TaskEvent.StaleRefused(
                  report.attempt(), open.attempt(), cut("failed: " + failed.reason())));
      case RunnerReport.Cancelled ignored -> List.of();
      case RunnerReport.NotRunning ignored -> List.of();
      case RunnerReport.Progress ignored -> List.of();
      case RunnerReport.LogLines ignored -> List.of();
    };
  }

  /** Handles a runner's report; reports of any attempt but the running one are ignored. */
  static List<TaskEvent> report(TaskState state, RunnerReport report, FleetView view) {
    if (!(state instanceof TaskState.Running running) || running.attempt() != report.attempt()) {
      return List.of();
    }
    long attempt = running.attempt();
    AttemptFiles files = report.files();
    return switch (KilledProcesses.judged(
        report, running.order().options(), running.order().cause())) {
      case RunnerReport.Succeeded succeeded ->
          List.of(new TaskEvent.Succeeded(attempt, succeeded.result(), files));
      case RunnerReport.Failed failed when running.cancelling() ->
          List.of(
              new TaskEvent.Cancelled(attempt, cut("while stopping: " + failed.reason()), files));
      case RunnerReport.Failed failed ->
          movedForModule(running, failed.reason(), view)
              .or(() -> RoomMoves.afterFailure(running, failed, view))
              .orElseGet(
                  () ->
                      retriedOr(
                          running,
                          new TaskEvent.Failed(
                              attempt, cut(failed.reason()), files, failed.code(), null)));
      case RunnerReport.Cancelled ignored when running.cancelling() ->
          List.of(new TaskEvent.Cancelled(attempt, "stopped on request", files));
      case RunnerReport.Cancelled ignored ->
          lostAndPlaced(state, attempt, "stopped by its node", view);
      case RunnerReport.NotRunning ignored ->
          lostAndPlaced(state, attempt, "unknown to the runner of its slot", view);
      case RunnerReport.Progress ignored -> List.of();
      case RunnerReport.LogLines ignored -> List.of();
    };
  }

  /** Fails the task, or only the attempt while retries are left; that keeps its log alone. */
  private static List<TaskEvent> retriedOr(TaskState.Running running, TaskEvent.Failed end) {
    int retry = running.order().retriesUsed() + 1;
    if (retry > running.order().options().retries()) {
      return List.of(end);
    }
    Duration backoff = RETRY_BACKOFF.after(retry);
    return withLog(
        new TaskEvent.AttemptFailed(
            end.attempt(), end.reason(), retry, backoff, end.code(), end.givenUp()),
        end.files());
  }

  static List<TaskEvent> withLog(TaskEvent.AttemptFailed failed, @Nullable AttemptFiles files) {
    TaskFile log = files == null ? null : files.log();
    return log == null
        ? List.of(failed)
        : List.of(failed, new TaskEvent.LogKept(failed.attempt(), log));
  }

  /** Cancels the task; empty when there is nothing left to cancel. */
  static List<TaskEvent> cancel(TaskState state, String principal) {
    return switch (state) {
      case TaskState.Waiting waiting -> {
        String note = CutOffDecisions.stillRunning(waiting.order().body(), waiting.losses().held());
        yield List.of(cancelled(waiting.attempt(), principal + note));
      }
      case TaskState.Placed placed -> List.of(cancelled(placed.attempt(), principal));
      case TaskState.Paused paused ->
          List.of(
              cancelled(
                  paused.attempt(),
                  principal + CutOffDecisions.stillRunning(paused.order().body(), true)));
      case TaskState.Running running when !running.cancelling() ->
          List.of(new TaskEvent.CancelRequested(running.attempt(), principal));
      case TaskState.Running ignored -> List.of();
      case TaskState.Ended ignored -> List.of();
      case TaskState.Absent ignored -> List.of();
    };
  }

  /** The running attempt did not stop within the time that it was given. */
  static List<TaskEvent> notStopped(TaskState state, Duration grace) {
    return state instanceof TaskState.Running running && running.cancelling()
        ? List.of(
            new TaskEvent.Cancelled(
                running.attempt(),
                "did not confirm within %s that it stopped".formatted(grace),
                null,
                true))
        : List.of();
  }

  /** The running attempt has used up its time. */
  static List<TaskEvent> outOfTime(TaskState state) {
    if (!(state instanceof TaskState.Running running) || running.cancelling()) {
      return List.of();
    }
    String reason =
        "ran longer than its time limit of %s: raise the task option time-limit"
            .formatted(running.order().body().work().timeLimit());
    TaskEvent.Failed overdue =
        new TaskEvent.Failed(running.attempt(), reason, null, FailureCode.TIME_LIMIT.text(), true);
    return CutOffDecisions.andHeld(running, retriedOr(running, overdue));
  }

  /** How long a task waits after its last attempt, before it looks for a node. */
  static Duration pause(TaskState.Waiting waiting) {
    Duration hold = CutOffDecisions.hold(waiting);
    int lost = waiting.losses().backoffSteps();
    return waiting
        .failure()
        .map(TaskEvent.AttemptFailed::backoff)
        .filter(backoff -> backoff.compareTo(hold) > 0)
        .orElse(lost == 0 || hold.isPositive() ? hold : backoff(lost));
  }

  /** How long to wait before the attempt after this one. */
  static Duration backoff(long attempt) {
    return new Backoff(MIN_BACKOFF, MAX_BACKOFF).after(attempt);
  }

  static TaskState fold(TaskState state, List<TaskEvent> events) {
    TaskState after = state;
    for (TaskEvent event : events) {
      after = after.after(event);
    }
    return after;
  }

  static TaskEvent placed(long attempt, Placement.Here here) {
    return new TaskEvent.Placed(attempt, here.node(), here.incarnation(), here.besides());
  }

  private static TaskEvent cancelled(long attempt, String principal) {
    return new TaskEvent.Cancelled(attempt, "cancelled by " + principal);
  }

  static String cut(String reason) {
    return reason.length() <= MAX_REASON_LENGTH ? reason : reason.substring(0, MAX_REASON_LENGTH);
  }
}
