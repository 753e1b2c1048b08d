package io.mycelium.actors.instance;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Lane;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The commands from the holder of a lease to the runner of its slot. */
public sealed interface RunnerCommand extends WireMessage {
  /** The most attempts that one slot runs at once; more wait for their turn. */
  int MAX_RUNNING = 256;

  /**
   * Runs an operation under a lease. The same attempt again changes nothing and is answered like
   * {@link Watch}.
   *
   * @param beside the attempt's other leases on the node
   * @param operation the operation's name
   * @param input its input, at most 64 KiB; not copied, so nobody writes to it
   * @param continueMs how long the attempt continues when its node is cut off
   * @param files its input files
   * @param milliCpus the thousandths of processors to reserve before it starts
   * @param priority its priority among the attempts that wait on the node
   * @param offlineMs how long a worker without a link runs and restarts it
   * @param erasable whether it may leave no content but what its task records
   * @param standing whether a service or resident owns its task
   * @param lane whose turn it takes among the attempts that wait on the node
   * @param batch whether its input is a batch of a job's items
   * @param adoption null if the attempt must end with its node's incarnation
   * @param settings the live settings of its job or run; null for the current ones
   * @param sharesSandbox whether it may run in a sandbox that other items of its lane have used
   * @param memoryBytes the memory of its program; 0 for what its release declares
   */
  record Start(
      Lease lease,
      List<Lease> beside,
      String operation,
      byte[] input,
      ActorRef<RunnerReport> replyTo,
      long continueMs,
      List<TaskFile> files,
      int milliCpus,
      int priority,
      long offlineMs,
      boolean erasable,
      boolean standing,
      Lane lane,
      boolean batch,
      @Added @Nullable AdoptionTerms adoption,
      @Nullable Map<String, String> settings,
      boolean sharesSandbox,
      long memoryBytes)
      implements RunnerCommand {
    /** Copies the lists. */
    public Start {
      beside = List.copyOf(beside);
      files = List.copyOf(files);
    }

    /** An attempt that stops when its node is cut off. */
    public Start(
        Lease lease,
        List<Lease> beside,
        String operation,
        byte[] input,
        ActorRef<RunnerReport> replyTo) {
      this(
          lease, beside, operation, input, replyTo, 0, List.of(), 0, 0, 0, false, false, Lane.NONE,
          false, null, null, false, 0);
    }

    /** The run of a resident that a worker without a link starts by itself. */
    public static Start offline(
        Lease lease,
        List<Lease> beside,
        String operation,
        byte[] input,
        long offlineMs,
        ActorRef<RunnerReport> replyTo) {
      return new Start(
          lease, beside, operation, input, replyTo, 0, List.of(), 0, 0, offlineMs, false, true,
          Lane.NONE, false, null, null, false, 0);
    }
  }

  /** The attempt's other leases have changed. */
  record Rebound(TaskId task, long attempt, List<Lease> beside) implements RunnerCommand {
    /** Copies the list. */
    public Rebound {
      beside = List.copyOf(beside);
    }
  }

  /** Stops the attempt; its outcome is reported as always. */
  record Cancel(TaskId task, long attempt) implements RunnerCommand {}

  /**
   * Sends the attempt's reports to this recipient from now on, starting with the latest one.
   *
   * @param giveBack whether to end the attempt if it still waits for room
   */
  record Watch(TaskId task, long attempt, ActorRef<RunnerReport> replyTo, boolean giveBack)
      implements RunnerCommand {
    /** A watch that does not give the attempt back. */
    public Watch(TaskId task, long attempt, ActorRef<RunnerReport> replyTo) {
      this(task, attempt, replyTo, false);
    }
  }
}
