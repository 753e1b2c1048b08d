package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;

/** What a task is told. */
public sealed interface TaskCommand extends WireMessage {

  /** Is to be done; the same body again is the same task. */
  record Submit(NetworkTask body, Cause cause, ActorRef<TaskReply> replyTo)
      implements TaskCommand {}

  /** Is no longer wanted. */
  record Cancel(Cause cause, ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /** Runs a failed or cancelled task again; a repetition with the same cause changes nothing. */
  record Retry(Cause cause, ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /** Leaves a drained node if another can run it; the answer is a description. May be repeated. */
  record Move(NodeId from, Cause cause, ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /**
   * A running attempt names the nodes for the next one; the answer is a description.
   *
   * @param component the sender, which must be the one that runs the task
   * @param now whether the next attempt starts at once, if one of the nodes is eligible
   */
  record Steer(
      ComponentId component,
      long attempt,
      List<NodeId> nodes,
      boolean now,
      ActorRef<TaskReply> replyTo)
      implements TaskCommand {}

  /** How is it, and why? */
  record Describe(ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /**
   * Tell me when it has ended. The answer is a description; it is one of an open task when more
   * than {@value TaskActor#MAX_AWAITING} wait, and does not come when the entity moves: ask again.
   */
  record AwaitEnd(ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /** Goes on where it was; the entity may have been lost with its node. */
  record Wake() implements TaskCommand {}

  /**
   * The lease is gone, and with it the attempt if the task names what was leased.
   *
   * @param withNode whether the node has ended under which it was granted; a node of an earlier
   *     build does not say so
   */
  record LeaseLost(Lease lease, String reason, boolean withNode) implements TaskCommand {
    /** The node goes on. */
    public LeaseLost(Lease lease, String reason) {
      this(lease, reason, false);
    }
  }

  /** Another version may do for what is leased; the lease is as good as before. */
  record LeaseOutdated(Lease lease) implements TaskCommand {}

  /** Stops the entity, not the task: its shard moves. */
  record Stop() implements TaskCommand {}

  /** What the entity tells itself; never sent by others. */
  sealed interface Private extends TaskCommand {}

  /** An instance answered. */
  record FromInstance(LeaseReply reply) implements Private {}

  /** A runner reported. */
  record FromRunner(RunnerReport report) implements Private {}

  /** The node of an attempt has ended, and its entity has said whether on purpose. */
  record NodeEnded(long attempt, String reason, boolean orderly) implements Private {}

  /** Time to look for a node again, or the view has changed. */
  record TryPlace() implements Private {}

  /** Time to renew leases, to ask again and to check limits. */
  record Tick() implements Private {}

  /** The task has ended a while ago and nobody asked since. */
  record Idle() implements Private {}
}
