package io.mycelium.actors.task;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.instance.AttemptOffer;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The commands of {@link TaskActor}. */
public sealed interface TaskCommand extends WireMessage {

  /** Submits the task; repeating it with the same body changes nothing. */
  record Submit(NetworkTask body, Cause cause, ActorRef<TaskReply> replyTo, boolean erasable)
      implements TaskCommand {
    /** The submission of a task whose content is stored unencrypted. */
    public Submit(NetworkTask body, Cause cause, ActorRef<TaskReply> replyTo) {
      this(body, cause, replyTo, false);
    }
  }

  /** Destroys the key of an erasable task that has ended; repeatable, returns a description. */
  record Erase(ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /** Cancels the task. */
  record Cancel(Cause cause, ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /**
   * Stores a submission or retry as cancelled, unless it has arrived, so that it has no effect when
   * it does. Repeatable; returns a description.
   *
   * @param cause that of the submission or retry
   * @param erasable as in that submission; null for false
   */
  record Withdraw(
      NetworkTask body, Cause cause, ActorRef<TaskReply> replyTo, @Added @Nullable Boolean erasable)
      implements TaskCommand {
    /** The submission that is withdrawn. */
    Submit submission() {
      return new Submit(body, cause, replyTo, Boolean.TRUE.equals(erasable));
    }
  }

  /** Runs a failed or cancelled task again; a repetition with the same cause changes nothing. */
  record Retry(Cause cause, ActorRef<TaskReply> replyTo, @Added @Nullable Baseline baseline)
      implements TaskCommand {
    /** The command in the cause of a retry that does not wait for the time of on-cut-off. */
    public static final String FORCED = "forced-retry";

    /** A retry that keeps the task's baseline; otherwise the given one replaces it. */
    public Retry(Cause cause, ActorRef<TaskReply> replyTo) {
      this(cause, replyTo, null);
    }
  }

  /** Moves the task off a drained node if another can run it; repeatable, returns a description. */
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

  /** Records the stored log of an attempt that has ended; repeatable, returns a description. */
  record KeepLog(long attempt, TaskFile log, ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /** Asks for the task's status and the reasons for it. */
  record Describe(ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /**
   * Asks for a description once the task has ended. The reply comes early if more than {@value
   * TaskActor#MAX_AWAITING} callers wait, and never if the entity moves; callers must ask again. An
   * actor also gets a description whenever the attempt's health changes.
   */
  record AwaitEnd(ActorRef<TaskReply> replyTo) implements TaskCommand {}

  /** Starts the entity, which may have been lost with its node, so that it resumes its work. */
  record Wake() implements TaskCommand {}

  /**
   * A lease has ended, and with it the attempt if the task itself names the leased component.
   *
   * @param withNode whether the incarnation that granted the lease has ended; a node of an earlier
   *     build omits this
   */
  record LeaseLost(Lease lease, String reason, boolean withNode) implements TaskCommand {
    /** A loss of the lease alone, while the node keeps running. */
    public LeaseLost(Lease lease, String reason) {
      this(lease, reason, false);
    }
  }

  /** Another version may now replace the leased one; the lease stays valid. */
  record LeaseOutdated(Lease lease) implements TaskCommand {}

  /** A worker's runner reported; its gateway has proven the node. */
  record FromWorker(NodeId node, RunnerReport report) implements TaskCommand {}

  /**
   * A node offers an attempt for adoption; repeatable. On {@link TaskReply.Accepted} the node keeps
   * the program as it is, and on any other reply it kills it. Only a runner's order resumes it. The
   * announcement of a restart gets no reply while the attempt awaits its adoption.
   */
  record Offer(NodeId node, AttemptOffer offer, ActorRef<TaskReply> replyTo)
      implements TaskCommand {}

  /** Stops the entity, not the task, before its shard moves. */
  record Stop() implements TaskCommand {}

  /** The messages that the entity sends only to itself. */
  sealed interface Private extends TaskCommand {}

  /** An instance answered. */
  record FromInstance(LeaseReply reply) implements Private {}

  /** A runner reported. */
  record FromRunner(RunnerReport report) implements Private {}

  /** The node of an attempt has ended; its {@code NodeActor} has said whether on purpose. */
  record NodeEnded(long attempt, long incarnation, String reason, boolean orderly)
      implements Private {}

  /** The store of keys has answered, or has failed to; the key is null if there is none. */
  record KeyRead(boolean answered, byte @Nullable [] key) implements Private {}

  /** Tries placement again, after a timer or a change of the view. */
  record TryPlace() implements Private {}

  /** Timer: renews leases, repeats requests and checks time limits. */
  record Tick() implements Private {}

  /** Timer: passivates the entity if its task has ended or was never submitted. */
  record Idle() implements Private {}
}
