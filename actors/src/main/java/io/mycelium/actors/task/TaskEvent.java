package io.mycelium.actors.task;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Extensible;
import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The events of {@link TaskActor}.
 *
 * <p>The events that end an attempt have up to two fields that are stored only once every node runs
 * version 0.3.0: {@code code} as in {@link TaskFailure#of(String, String)}, and {@code givenUp},
 * which is true if the attempt may still have been running, and null otherwise. Their {@code usage}
 * is stored from version 0.4.0 on.
 */
public sealed interface TaskEvent {

  /**
   * The task was submitted.
   *
   * @param bodyDigest the digest of the canonical body; tells a repetition from another task
   * @param cause the cause of the events that follow
   * @param encryption the header of {@link TaskCipher} if the task is erasable; null otherwise
   */
  @EventType(name = "task.submitted", version = 3, baseVersion = 2, openness = Openness.OPENED)
  record Submitted(
      TaskId task,
      NetworkTask body,
      Digest bodyDigest,
      Cause cause,
      @Added byte @Nullable [] encryption)
      implements TaskEvent {
    /** A submission without encryption. */
    public Submitted(TaskId task, NetworkTask body, Digest bodyDigest, Cause cause) {
      this(task, body, bodyDigest, cause, null);
    }
  }

  /**
   * An attempt is placed on a node, under the node's last known incarnation.
   *
   * @param besides the dependencies of the task's components, which are leased too; each comes
   *     after its own dependencies
   */
  @EventType(name = "task.placed", version = 2)
  record Placed(long attempt, NodeId node, long incarnation, List<NetworkTask.Need> besides)
      implements TaskEvent {
    /** Copies the list. */
    public Placed {
      besides = List.copyOf(besides);
    }
  }

  /** Every lease is granted; the runner is started next. */
  @EventType(name = "task.running", version = 1)
  record Running(long attempt, List<Lease> leases) implements TaskEvent {
    /** Copies the list. */
    public Running {
      leases = List.copyOf(leases);
    }
  }

  /**
   * The dependencies of the running attempt were selected or leased again.
   *
   * @param besides as in {@link Placed}
   * @param leases all of the attempt's leases from now on; the first is still the runner's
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
   * @param orderly whether the attempt does not count, as when its node was stopped on purpose
   */
  @EventType(name = "task.attempt-lost", version = 3, baseVersion = 2)
  record AttemptLost(long attempt, String reason, boolean orderly, @Added @Nullable Boolean givenUp)
      implements TaskEvent {
    /** A loss without {@code givenUp}, which a loss that counts implies. */
    public AttemptLost(long attempt, String reason, boolean orderly) {
      this(attempt, reason, orderly, null);
    }
  }

  /** An end of an attempt that its node may have reported. */
  sealed interface Measured extends TaskEvent {
    /** The resources that its program has used; null if they were not measured. */
    @Nullable AttemptUsage usage();

    /** A copy with this usage. */
    Measured with(@Nullable AttemptUsage used);
  }

  /**
   * The operation has failed, and is repeated after a backoff.
   *
   * @param retry the number of the retries that are used, with the one that follows
   * @param backoff zero if the node lacked disk space, and another takes over without a retry
   */
  @EventType(name = "task.attempt-failed", version = 3, baseVersion = 1)
  record AttemptFailed(
      long attempt,
      String reason,
      int retry,
      Duration backoff,
      @Added @Nullable String code,
      @Added @Nullable Boolean givenUp,
      @Added @Nullable AttemptUsage usage)
      implements Measured {
    /** A failure without usage. */
    public AttemptFailed(
        long attempt,
        String reason,
        int retry,
        Duration backoff,
        @Nullable String code,
        @Nullable Boolean givenUp) {
      this(attempt, reason, retry, backoff, code, givenUp, null);
    }

    /** A failure without a code. */
    public AttemptFailed(long attempt, String reason, int retry, Duration backoff) {
      this(attempt, reason, retry, backoff, null, null);
    }

    @Override
    public AttemptFailed with(@Nullable AttemptUsage used) {
      return new AttemptFailed(attempt, reason, retry, backoff, code, givenUp, used);
    }

    /** Whether the next attempt is one of the task's retries. */
    public boolean usesRetry() {
      return !backoff.isZero();
    }
  }

  /** A task of the option {@code after} has succeeded, and adds these input files. */
  @EventType(name = "task.predecessor-succeeded", version = 1)
  record PredecessorSucceeded(TaskId predecessor, List<TaskFile> inputs) implements TaskEvent {
    /** Copies the list. */
    public PredecessorSucceeded {
      inputs = List.copyOf(inputs);
    }
  }

  /**
   * The failed or cancelled task waits for a node again, with its count of losses reset.
   *
   * @param attempt the number of the last attempt; numbering continues from there
   * @param cause the cause of the events that follow
   */
  @EventType(name = "task.retried", version = 2, baseVersion = 1, openness = Openness.OPENED)
  record Retried(long attempt, Cause cause, @Added @Nullable Baseline baseline)
      implements TaskEvent, Extensible {
    /** A retry that keeps the task's baseline; otherwise the given one replaces it. */
    public Retried(long attempt, Cause cause) {
      this(attempt, cause, null);
    }

    // COMPAT(0.6): 0.4.0 reads only the base version.
    @Override
    public boolean usesAddedFields() {
      return baseline != null;
    }
  }

  /**
   * The task may have crashed its node: it was running when the node died, and had lost an attempt
   * before. Later attempts run in the process tier.
   */
  @EventType(name = "task.isolation-raised", version = 1)
  record IsolationRaised(long attempt, String evidence) implements TaskEvent {}

  /** The lost attempt may continue on its node; the next one waits until that time is over. */
  @EventType(name = "task.held", version = 1)
  record Held(long attempt) implements TaskEvent {}

  /**
   * The node keeps the attempt's program beyond the end of its incarnation.
   *
   * @param token the node's random name of the attempt
   * @param restarting whether the node has announced a planned restart
   */
  @EventType(name = "task.adoptable")
  record Adoptable(long attempt, String token, boolean restarting, Instant at)
      implements TaskEvent {}

  /**
   * The incarnation of an adoptable attempt has ended, and the task waits for the next one. A
   * repetition extends the wait.
   *
   * @param ran how long the attempt has run, as far as the fleet can tell
   * @param until from when another node may take the task
   * @param counts whether a loss at the end of the wait counts towards the task's limit
   */
  @EventType(name = "task.paused")
  record Paused(
      long attempt, String reason, Duration ran, Instant at, Instant until, boolean counts)
      implements TaskEvent {}

  /**
   * The paused attempt goes on under the leases of a later incarnation of its node.
   *
   * @param ran how long its program has run, as the node has measured
   */
  @EventType(name = "task.adopted")
  record Adopted(long attempt, List<Lease> leases, Duration ran, Instant at) implements TaskEvent {

    /** Copies the list. */
    public Adopted {
      leases = List.copyOf(leases);
    }
  }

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

  /** An attempt that ended without an outcome of the task has left its log. */
  @EventType(name = "task.log-kept", version = 1)
  record LogKept(long attempt, TaskFile log) implements TaskEvent {}

  /** The task has ended. */
  sealed interface Outcome extends Measured {

    /** The last attempt; 0 if there was none. */
    long attempt();

    /** The files that the attempt has left; null for none. */
    @Nullable AttemptFiles files();
  }

  /** The task has succeeded; {@code result} must not be modified. */
  @EventType(name = "task.succeeded", version = 3, baseVersion = 1, openness = Openness.CLOSED)
  record Succeeded(
      long attempt,
      byte[] result,
      @Added @Nullable AttemptFiles files,
      @Added @Nullable AttemptUsage usage)
      implements Outcome {
    /** A success without usage. */
    public Succeeded(long attempt, byte[] result, @Nullable AttemptFiles files) {
      this(attempt, result, files, null);
    }

    /** A success without files. */
    public Succeeded(long attempt, byte[] result) {
      this(attempt, result, null);
    }

    @Override
    public Succeeded with(@Nullable AttemptUsage used) {
      return new Succeeded(attempt, result, files, used);
    }
  }

  /** The task has failed, and is not retried unless an operator asks for that. */
  @EventType(name = "task.failed", version = 4, baseVersion = 1, openness = Openness.CLOSED)
  record Failed(
      long attempt,
      String reason,
      @Added @Nullable AttemptFiles files,
      @Added @Nullable String code,
      @Added @Nullable Boolean givenUp,
      @Added @Nullable AttemptUsage usage)
      implements Outcome {
    /** A failure without usage. */
    public Failed(
        long attempt,
        String reason,
        @Nullable AttemptFiles files,
        @Nullable String code,
        @Nullable Boolean givenUp) {
      this(attempt, reason, files, code, givenUp, null);
    }

    /** A failure without a code. */
    public Failed(long attempt, String reason, @Nullable AttemptFiles files) {
      this(attempt, reason, files, null, null);
    }

    /** A failure without files. */
    public Failed(long attempt, String reason) {
      this(attempt, reason, null);
    }

    @Override
    public Failed with(@Nullable AttemptUsage used) {
      return new Failed(attempt, reason, files, code, givenUp, used);
    }
  }

  /** The task was stopped on request. */
  @EventType(name = "task.cancelled", version = 4, baseVersion = 1, openness = Openness.CLOSED)
  record Cancelled(
      long attempt,
      String reason,
      @Added @Nullable AttemptFiles files,
      @Added @Nullable Boolean givenUp,
      @Added @Nullable AttemptUsage usage)
      implements Outcome {
    /** A cancellation without usage. */
    public Cancelled(
        long attempt, String reason, @Nullable AttemptFiles files, @Nullable Boolean givenUp) {
      this(attempt, reason, files, givenUp, null);
    }

    /** The cancellation of an attempt that is known not to run. */
    public Cancelled(long attempt, String reason, @Nullable AttemptFiles files) {
      this(attempt, reason, files, null);
    }

    /** A cancellation without files. */
    public Cancelled(long attempt, String reason) {
      this(attempt, reason, null);
    }

    @Override
    public Cancelled with(@Nullable AttemptUsage used) {
      return new Cancelled(attempt, reason, files, givenUp, used);
    }
  }

  /**
   * An older attempt has reported an outcome, which changes nothing.
   *
   * @param attempt the attempt that reported
   * @param known the number of the last attempt
   * @param what the reported outcome
   */
  @EventType(name = "task.stale-refused", version = 1)
  record StaleRefused(long attempt, long known, String what) implements TaskEvent {}
}
