package io.mycelium.actors.task;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.EventType;
import io.mycelium.actors.event.Openness;
import io.mycelium.actors.instance.Lease;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import java.util.List;

/** What happens to a task. */
public sealed interface TaskEvent {

  /**
   * It is to be done.
   *
   * @param bodyDigest of the canonical form of the body; tells the same task from another
   * @param cause of everything that follows
   */
  @EventType(name = "task.submitted", version = 2, openness = Openness.OPENED)
  record Submitted(TaskId task, NetworkTask body, Digest bodyDigest, Cause cause)
      implements TaskEvent {}

  /**
   * An attempt goes to a node, under the incarnation that was known of it.
   *
   * @param besides what else is leased, because what the task loads needs it; each after all that
   *     it needs itself
   */
  @EventType(name = "task.placed", version = 2)
  record Placed(long attempt, NodeId node, long incarnation, List<NetworkTask.Need> besides)
      implements TaskEvent {
    /** Copies the list. */
    public Placed {
      besides = List.copyOf(besides);
    }
  }

  /** Every lease is granted; the runner is told next. */
  @EventType(name = "task.running", version = 1)
  record Running(long attempt, List<Lease> leases) implements TaskEvent {
    /** Copies the list. */
    public Running {
      leases = List.copyOf(leases);
    }
  }

  /**
   * What the running attempt needs of others was selected anew, or is leased anew.
   *
   * @param besides as in {@link Placed}
   * @param leases all that it has from now on; the first is still that of the runner
   */
  @EventType(name = "task.rebound", version = 1)
  record Rebound(long attempt, List<NetworkTask.Need> besides, List<Lease> leases)
      implements TaskEvent {
    /** Copies the lists. */
    public Rebound {
      besides = List.copyOf(besides);
      leases = List.copyOf(leases);
    }
  }

  /**
   * The attempt is over without an outcome of the task.
   *
   * @param orderly whether its node was stopped on purpose; the attempt then does not count
   */
  @EventType(name = "task.attempt-lost", version = 2)
  record AttemptLost(long attempt, String reason, boolean orderly) implements TaskEvent {}

  /**
   * The task had failed or was cancelled, and waits for a node again with all its attempts.
   *
   * @param attempt the number of the last attempt; numbering goes on from there
   * @param cause of everything that follows
   */
  @EventType(name = "task.retried", version = 1, openness = Openness.OPENED)
  record Retried(long attempt, Cause cause) implements TaskEvent {}

  /**
   * It ran when its node ended, after another lost attempt, and may be why: from the next attempt
   * on it has a process.
   */
  @EventType(name = "task.isolation-raised", version = 1)
  record IsolationRaised(long attempt, String evidence) implements TaskEvent {}

  /** The lost attempt may continue on its node; the next one waits until that time is over. */
  @EventType(name = "task.held", version = 1)
  record Held(long attempt) implements TaskEvent {}

  /** The running attempt has named the nodes that hold its state, for the next attempt. */
  @EventType(name = "task.preferred", version = 1)
  record Preferred(long attempt, List<NodeId> nodes) implements TaskEvent {
    /** Copies the list. */
    public Preferred {
      nodes = List.copyOf(nodes);
    }
  }

  /** The running attempt is to be stopped. */
  @EventType(name = "task.cancel-requested", version = 1)
  record CancelRequested(long attempt, String principal) implements TaskEvent {}

  /** The result is there; nobody writes to it. */
  @EventType(name = "task.succeeded", version = 1, openness = Openness.CLOSED)
  record Succeeded(long attempt, byte[] result) implements TaskEvent {}

  /** It is not tried again unless an operator asks for that. */
  @EventType(name = "task.failed", version = 1, openness = Openness.CLOSED)
  record Failed(long attempt, String reason) implements TaskEvent {}

  /** It was stopped on request. */
  @EventType(name = "task.cancelled", version = 1, openness = Openness.CLOSED)
  record Cancelled(long attempt, String reason) implements TaskEvent {}

  /**
   * An older attempt has reported an outcome, which changes nothing.
   *
   * @param attempt that reported
   * @param known the number of the last attempt
   * @param what it reported
   */
  @EventType(name = "task.stale-refused", version = 1)
  record StaleRefused(long attempt, long known, String what) implements TaskEvent {}
}
