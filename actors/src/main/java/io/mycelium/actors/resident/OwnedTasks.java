package io.mycelium.actors.resident;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.actors.task.Withdrawal;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Sends the commands of a resident or a service to its tasks, and keeps their last answers. */
public final class OwnedTasks {
  /** Tasks that run steadily are asked in one of so many rounds; they report their end at once. */
  private static final int STEADY_ROUNDS = 5;

  /**
   * A task as its owner has recorded it.
   *
   * @param body null if the task is not to be submitted any more
   */
  public record Owned(TaskId task, NodeId node, boolean stopping, @Nullable NetworkTask body) {}

  private final Entities entities;
  private final Cause cause;
  private final ActorRef<TaskReply> replyTo;
  private final Map<TaskId, Observation> observations = new HashMap<>();

  private long round;

  /** The owner passes the answers that arrive at {@code replyTo} to {@link #answered}. */
  public OwnedTasks(Entities entities, Cause cause, ActorRef<TaskReply> replyTo) {
    this.entities = entities;
    this.cause = cause;
    this.replyTo = replyTo;
  }

  /** The tasks that have answered. */
  public Map<TaskId, Observation> observations() {
    return Collections.unmodifiableMap(observations);
  }

  /** Submits and cancels the tasks whose start or stop was just stored; returns the new ones. */
  public List<TaskId> carryOut(List<Owned> before, List<Owned> after) {
    Map<TaskId, Owned> known = new HashMap<>();
    before.forEach(each -> known.put(each.task(), each));
    List<TaskId> started = new ArrayList<>();
    for (Owned each : after) {
      Owned was = known.remove(each.task());
      if (was == null && each.body() != null) {
        tell(each.task(), new TaskCommand.Submit(each.body(), cause, replyTo));
        started.add(each.task());
      } else if (was != null && each.stopping() && !was.stopping()) {
        tell(each.task(), new TaskCommand.Cancel(cause, replyTo));
      }
    }
    observations.keySet().removeAll(known.keySet());
    return started;
  }

  /** Has a task report its end and each change of its health. */
  public void follow(TaskId task) {
    tell(task, new TaskCommand.AwaitEnd(replyTo));
  }

  /** Repeats the commands that may have been lost, and asks the tasks for their status. */
  public void poll(List<Owned> tasks, Duration now) {
    round++;
    for (Owned each : tasks) {
      Observation seen = observations.get(each.task());
      if (seen != null && seen.hasEnded()) {
        continue;
      }
      if (each.stopping()) {
        tell(each.task(), new TaskCommand.Cancel(cause, replyTo));
      } else if (round % STEADY_ROUNDS == 0 || seen == null || !seen.isSteady(now)) {
        tell(each.task(), new TaskCommand.Describe(replyTo));
      }
    }
  }

  /** Takes an answer; returns whether one of the tasks has ended or changed its health. */
  public boolean answered(List<Owned> tasks, TaskReply reply, Duration now) {
    TaskId task =
        switch (reply) {
          case TaskReply.Accepted is -> is.task();
          case TaskReply.Refused is -> is.task();
          case TaskReply.Unknown is -> is.task();
          case TaskReply.Description is -> is.task();
        };
    Observation last = observations.get(task);
    if (last == null || !last.hasEnded()) {
      tasks.stream()
          .filter(each -> each.task().equals(task))
          .forEach(each -> answered(each, reply, now));
    }
    Observation seen = observations.get(task);
    return seen != null
        && (seen.hasEnded() || !Objects.equals(seen.health(), last == null ? null : last.health()));
  }

  private void answered(Owned owned, TaskReply reply, Duration now) {
    TaskId task = owned.task();
    switch (reply) {
      case TaskReply.Accepted _ -> {}
      case TaskReply.Description other when isForeign(owned, other.body()) ->
          observe(task, Observation.of(Phase.FAILED, 0, "another task has its id", null, now));
      case TaskReply.Description is -> {
        String detail =
            is.nodes().stream()
                .filter(refusal -> refusal.node().equals(owned.node()))
                .map(Placement.NotHere::reason)
                .findFirst()
                .orElse(is.detail());
        Observation seen = Observation.of(is.phase(), is.attempt(), detail, is.health(), now);
        observe(task, is.awaitsAdoption() ? seen.asPaused() : seen);
      }
      // Either the submission, or the cancellation of a task that has ended.
      case TaskReply.Refused is ->
          observe(task, Observation.of(Phase.FAILED, 0, is.text(), null, now));
      case TaskReply.Unknown _ -> {
        if (owned.body() != null) {
          tell(task, new TaskCommand.Submit(owned.body(), cause, replyTo));
        } else {
          tell(task, new TaskCommand.Cancel(Withdrawal.of(cause), replyTo));
        }
      }
    }
  }

  /** A user may have taken the id, and the refusal of the submission may have been lost. */
  private static boolean isForeign(Owned owned, NetworkTask found) {
    NetworkTask own = owned.body();
    return own != null
        && !(owned.node().equals(found.work().requirements().node())
            && own.loads().getFirst().component().equals(found.loads().getFirst().component()));
  }

  private void observe(TaskId task, Observation answer) {
    Observation last = observations.get(task);
    observations.merge(task, answer, Observation::then);
    if (answer.isRunning() && (last == null || !last.isRunning())) {
      follow(task);
    }
  }

  private void tell(TaskId task, TaskCommand command) {
    entities.tell(TaskActor.KEY, task.value(), command);
  }
}
