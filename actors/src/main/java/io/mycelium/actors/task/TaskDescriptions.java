package io.mycelium.actors.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.TaskReply.Description;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes a task's status, and why it does not run. */
public final class TaskDescriptions {
  /** The most nodes that a description explains. */
  static final int MAX_NODES = 100;

  private TaskDescriptions() {}

  static Description describe(
      TaskState.Known state,
      AttemptProgress memory,
      TaskPast past,
      QueueClient queue,
      Instant now) {
    TaskId task = state.order().task();
    return switch (state) {
      case TaskState.Waiting waiting ->
          waiting(waiting, queue, now).with(waiting, "", past.facts());
      case TaskState.Attempting current ->
          new Description(
                  task,
                  current.order().body(),
                  phase(state, memory),
                  current.attempt(),
                  current.node(),
                  current instanceof TaskState.Paused paused
                      ? paused(paused, memory, now)
                      : memory.detail(),
                  memory.fraction(),
                  List.of(),
                  null)
              .with(current, memory.status(), past.facts(), memory.health());
      case TaskState.Ended ended -> ended(ended, memory, past);
    };
  }

  private static Description ended(TaskState.Ended ended, AttemptProgress memory, TaskPast past) {
    return new Description(
            ended.order().task(),
            ended.order().body(),
            phase(ended, memory),
            ended.attempt(),
            null,
            ended.reason(),
            ended.outcome() == TaskState.Outcome.SUCCEEDED ? 1 : memory.fraction(),
            List.of(),
            ended.result())
        .with(ended, "", past.facts());
  }

  /**
   * What the entity with these events would answer, if its task has succeeded. Empty for an
   * erasable task, since only its entity has the key.
   */
  public static Optional<Description> succeeded(List<Envelope> events) {
    TaskState state = new TaskState.Absent();
    TaskPast past = new TaskPast();
    for (Envelope envelope : events) {
      TaskEvent event = TaskActor.EVENTS.decode(envelope.payload());
      if (event instanceof TaskEvent.Submitted first && first.encryption() != null) {
        return Optional.empty();
      }
      state = state.after(event);
      past.applied(envelope, state);
    }
    return state instanceof TaskState.Ended end && end.outcome() == TaskState.Outcome.SUCCEEDED
        ? Optional.of(ended(end, new AttemptProgress(0, 0), past))
        : Optional.empty();
  }

  static TaskReply accepted(TaskId task, TaskState state, AttemptProgress memory) {
    long attempt = state instanceof TaskState.Known known ? known.attempt() : 0;
    return new TaskReply.Accepted(task, phase(state, memory), attempt);
  }

  /** The reply to a request that needs an open task. */
  static TaskReply notOpen(TaskId task, TaskState state) {
    return state instanceof TaskState.Ended ended
        ? new TaskReply.Refused(
            task, TaskReply.Reason.ENDED, "task %s has ended: %s".formatted(task, ended.outcome()))
        : new TaskReply.Unknown(task);
  }

  static Phase phase(TaskState state, AttemptProgress memory) {
    return switch (state) {
      case TaskState.Absent ignored -> Phase.SUBMITTED;
      case TaskState.Waiting ignored -> Phase.SUBMITTED;
      case TaskState.Placed ignored -> memory.answered() ? Phase.PREPARING : Phase.PLACED;
      case TaskState.Paused _ -> Phase.RUNNING;
      case TaskState.Running running -> running.cancelling() ? Phase.CANCELLING : Phase.RUNNING;
      case TaskState.Ended ended ->
          switch (ended.outcome()) {
            case SUCCEEDED -> Phase.SUCCEEDED;
            case FAILED -> Phase.FAILED;
            case CANCELLED -> Phase.CANCELLED;
          };
    };
  }

  private static String paused(TaskState.Paused paused, AttemptProgress memory, Instant now) {
    TaskEvent.Paused pause = paused.pause();
    Duration continues = CutOffDecisions.continuation(paused.order().body());
    String until =
        "the fleet waits for the node until " + pause.until().truncatedTo(ChronoUnit.SECONDS);
    if (!memory.detail().isEmpty()) {
      return "paused: its node is back; " + memory.detail();
    }
    if (continues.isPositive()) {
      return "%s, and the attempt may continue for %s before it is paused (on-cut-off); %s, or longer; %s"
          .formatted(pause.reason(), continues, until, howToForce(paused.order()));
    }
    if (TaskMoves.isBound(paused.order())) {
      return "paused: %s; %s, and an hour longer, since no other node can take the task"
          .formatted(pause.reason(), until);
    }
    if (!now.isBefore(pause.until())) {
      return "paused: %s; the fleet waits for the node while no other can take the task"
          .formatted(pause.reason());
    }
    return "paused: %s; %s; 'mycelium node drain %s --move' ends the wait"
        .formatted(pause.reason(), until, paused.node().shortForm());
  }

  private static String howToForce(TaskState.Order order) {
    return "if the attempt is gone, run 'mycelium task cancel %1$s' and 'mycelium task retry %1$s --force'"
        .formatted(order.task());
  }

  private static Description waiting(TaskState.Waiting waiting, QueueClient queue, Instant now) {
    List<Placement.NotHere> nodes = List.of();
    String detail =
        switch (TaskDecisions.placement(waiting, queue.view())) {
          case Placement.Here here -> "will be placed on " + here.node().shortForm();
          case Placement.NoRelease none -> none.text();
          case Placement.Nowhere nowhere -> {
            List<Placement.NotHere> refused = nowhere.nodes();
            nodes = refused.subList(0, Math.min(MAX_NODES, refused.size()));
            if (!nowhere.full().isEmpty()) {
              yield "queued: every eligible node is "
                  + Placement.whyFull(waiting.order().options())
                  + queue.blockers().stream().map("; "::concat).collect(Collectors.joining());
            }
            yield refused.isEmpty()
                ? "no node is known"
                : "none of %d nodes is eligible".formatted(refused.size())
                    + cause(
                        waiting.order().body().work().requirements().node(), refused, queue.view());
          }
        };
    TaskState.Order order = waiting.order();
    if (waiting.losses().held()) {
      detail =
          "attempt %d may continue for %s after its node was lost (on-cut-off); after that: %s; %s"
              .formatted(
                  waiting.attempt(),
                  CutOffDecisions.continuation(order.body()),
                  detail,
                  howToForce(order));
    }
    return new Description(
        order.task(),
        order.body(),
        Phase.SUBMITTED,
        waiting.attempt(),
        null,
        obstacle(waiting, now).map(first -> first + "; after that: ").orElse("") + detail,
        0,
        nodes,
        null);
  }

  /** Adds the reason of the node that the task is bound to, or one that all nodes share. */
  static String cause(@Nullable NodeId bound, List<Placement.NotHere> refused, FleetView view) {
    List<String> reasons =
        refused.stream()
            .filter(each -> bound == null || each.node().equals(bound))
            .map(Placement.NotHere::reason)
            .distinct()
            .toList();
    if (bound == null) {
      return reasons.size() == 1 ? ": " + reasons.getFirst() : "";
    }
    return reasons.isEmpty()
            || view.nodes().stream().anyMatch(is -> is.node().equals(bound) && !is.reachable())
        ? "; it is bound to node %s, which is unreachable; if that has left the fleet, cancel the task"
            .formatted(bound.shortForm())
        : "; it is bound to node %s: %s".formatted(bound.shortForm(), reasons.getFirst());
  }

  /** The predecessor, time or backoff that the task waits for before it looks for a node. */
  private static Optional<String> obstacle(TaskState.Waiting waiting, Instant now) {
    List<TaskId> awaited = waiting.order().awaited();
    Scheduling options = waiting.order().options();
    if (!awaited.isEmpty()) {
      String more = awaited.size() == 1 ? "" : " and %d more".formatted(awaited.size() - 1);
      String first =
          options.after().contains(awaited.getFirst())
              ? "task " + awaited.getFirst()
              : "job " + options.afterJob();
      return Optional.of("waits for %s%s to succeed".formatted(first, more));
    }
    if (waiting.isDeferred() && options.at() != null && options.at().isAfter(now)) {
      return Optional.of("waits until " + options.at());
    }
    return waiting
        .failure()
        .map(
            failed ->
                "attempt %d failed (%s), and retry %d of %d waits %s"
                    .formatted(
                        failed.attempt(),
                        TaskFailure.of(failed.code(), failed.reason())
                            .message()
                            .lines()
                            .findFirst()
                            .orElse(""),
                        failed.retry(),
                        options.retries(),
                        failed.backoff()));
  }
}
