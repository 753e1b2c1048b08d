package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Decision;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.placement.BaselineRules;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Decides a task's response to the replies of instances and to lost leases. It is created for one
 * command, with the entity's current parts.
 */
record LeaseReplies(
    TaskId task,
    TaskPorts ports,
    ActorContext<TaskCommand> context,
    LeaseClient leases,
    RunnerClient runner,
    EarlierAttempts earlier,
    TaskAlarms alarms,
    QueueClient queue,
    AttemptProgress memory,
    Cause origin,
    BiFunction<TaskState, List<TaskEvent>, Decision<TaskEvent, TaskState>> store) {

  Decision<TaskEvent, TaskState> fromInstance(TaskState state, LeaseReply reply) {
    LeaseHolder holder = reply.asked().holder();
    long attempt = holder.attempt();
    if (!holder.task().equals(task)) {
      context.getLog().warn("{}: ignored {}, which is not addressed to this task", task, reply);
      return Decision.none();
    }
    leases.heard(reply);
    if (!(state instanceof TaskState.Attempting current) || current.attempt() != attempt) {
      if (reply instanceof LeaseReply.Granted(Lease lease, var runner)) {
        leases.release(lease, origin);
      }
      return Decision.none();
    }
    if (current instanceof TaskState.Placed) {
      memory.versionLimit(reply, ports.nanos().getAsLong());
    }
    return switch (reply) {
      case LeaseReply.Granted granted -> granted(current, ports.runners().apply(granted));
      case LeaseReply.Preparing(var asked, String phase, double fraction) -> {
        if (current instanceof TaskState.Placed) {
          memory.preparing(asked.component(), phase, fraction);
        }
        yield Decision.none();
      }
      case LeaseReply.Refused refused -> refused(current, refused);
    };
  }

  private Decision<TaskEvent, TaskState> refused(
      TaskState.Attempting current, LeaseReply.Refused refusal) {
    var component = refusal.asked().component();
    if (current instanceof TaskState.Running && !current.names(component)) {
      memory.lost().refused(component, refusal.reason());
      return Decision.none();
    }
    String text = "%s refused: %s".formatted(component, refusal.reason());
    memory.refused(text);
    if (current instanceof TaskState.Running running) {
      // The reply to a renewal tells whether the leases, or their node, have ended.
      leases.renew(running, running.leases());
      return Decision.none();
    }
    return switch (refusal.kind()) {
      case LOAD_FAILED -> {
        String reason = "%s can't be loaded: %s".formatted(component, refusal.reason());
        yield carry(current, TaskDecisions.loadFailed(current, reason, queue.view()));
      }
      case NODE_ENDED -> nodeEnded(current, text);
      case DRAINED -> carry(current, TaskDecisions.refusedByDrain(current, text));
      case OTHER ->
          refusal.retryable() && objection(current).isEmpty()
              ? Decision.none()
              : carry(current, TaskDecisions.lost(current, current.attempt(), text));
    };
  }

  /** Other tasks wait for the end of a pin; one with a baseline goes to another node, or fails. */
  private Optional<String> objection(TaskState.Attempting current) {
    return BaselineRules.objection(current.order().body(), current.node(), queue.view().releases());
  }

  private Decision<TaskEvent, TaskState> nodeEnded(TaskState.Attempting current, String reason) {
    earlier.stopped(current.attempt());
    leases.askWhyEnded(current, reason, context.getSelf());
    return Decision.none();
  }

  private Decision<TaskEvent, TaskState> granted(
      TaskState.Attempting current, LeaseReply.Granted granted) {
    Lease lease = granted.lease();
    if (AdoptionDecisions.isSuperseded(current, lease)) {
      return Decision.none();
    }
    boolean isNeeded = current.needs().stream().anyMatch(need -> need.isMetBy(lease));
    if (!isNeeded || !lease.node().equals(current.node())) {
      context.getLog().warn("{}: {} is not for attempt {}", task, lease, current.attempt());
      return Decision.none();
    }
    if (current instanceof TaskState.Running running) {
      return grantedAgain(running, granted);
    }
    memory.granted(granted);
    Optional<String> objection = objection(current);
    if (objection.isPresent()) {
      return carry(current, TaskDecisions.lost(current, current.attempt(), objection.get()));
    }
    List<NetworkTask.Need> needs = current.needs();
    List<Lease> all = memory.leases(needs);
    if (all.size() < needs.size()) {
      return askForMore(current);
    }
    return earlier.holdsBack(memory)
        ? Decision.none()
        : carry(current, TaskDecisions.granted(current, current.attempt(), all));
  }

  private Decision<TaskEvent, TaskState> grantedAgain(
      TaskState.Running running, LeaseReply.Granted granted) {
    boolean isHeld = running.leases().contains(granted.lease());
    if (!isHeld && running.names(granted.lease().component())) {
      leases.release(granted.lease(), origin);
      String why = "lease on %s was replaced".formatted(granted.lease().component());
      return carry(
          running, TaskDecisions.lostAndPlaced(running, running.attempt(), why, queue.view()));
    }
    boolean known = memory.runner(running.order().body()) != null;
    memory.granted(granted);
    if (!known) {
      runner.watch(running, memory, false);
    }
    return isHeld
        ? askForMore(running)
        : carry(running, Rebinding.leased(running, granted.lease()));
  }

  /** Requests the leases that the attempt still lacks. */
  Decision<TaskEvent, TaskState> askForMore(TaskState.Attempting current) {
    return Decision.<TaskEvent, TaskState>none()
        .thenRun(still -> leases.acquire(current, memory, origin));
  }

  Decision<TaskEvent, TaskState> leaseLost(TaskState state, TaskCommand.LeaseLost lost) {
    Lease lease = lost.lease();
    if (AdoptionDecisions.isSuperseded(state, lease)) {
      return Decision.none();
    }
    if (!Rebinding.isHeld(state, lease)) {
      String text = "lease lost: " + lost.reason();
      return lost.withNode()
              && state instanceof TaskState.Attempting current
              && current.attempt() == lease.attempt()
              && TaskDecisions.isNamed(state, lease)
          ? nodeEnded(current, text)
          : carry(state, TaskDecisions.leaseLost(state, lease, text, queue.view()));
    }
    if (memory.lost(lease, lost.reason(), ports.nanos().getAsLong())) {
      alarms.leaseLost();
    }
    return Decision.none();
  }

  private Decision<TaskEvent, TaskState> carry(TaskState before, List<TaskEvent> events) {
    return store.apply(before, events);
  }
}
