package io.mycelium.actors.instance;

import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.AttemptUsage;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.health.Health;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A runner's report on an attempt: core types and bytes only, errors as rendered text. */
public sealed interface RunnerReport extends WireMessage {
  /** The task. */
  TaskId task();

  /** The attempt; reports of another than the current one are ignored. */
  long attempt();

  /** The files that an ended attempt has left; null for none. */
  default @Nullable AttemptFiles files() {
    return null;
  }

  /** The resources that an ended attempt has used; null if they were not measured. */
  default @Nullable AttemptUsage usage() {
    return null;
  }

  /** Whether the attempt's state folder has had content. */
  default boolean usedState() {
    return false;
  }

  /**
   * The attempt's progress.
   *
   * @param fraction from 0 to 1
   * @param status the structured status as JSON text, or empty
   * @param queued whether the attempt still waits for its processors or its memory
   * @param health null if the operation has no health check
   * @param awaitedBytes the memory of a program that waits among the node's programs; else 0
   * @param token declares the attempt adoptable; random, since a restore or sealing lets another
   *     attempt have the same id and number; null if the attempt ends with its incarnation
   */
  record Progress(
      TaskId task,
      long attempt,
      double fraction,
      String message,
      String status,
      boolean queued,
      @Nullable Health health,
      long awaitedBytes,
      @Added @Nullable String token,
      @Added boolean usedState)
      implements RunnerReport {

    /** Drops a malformed token. */
    public Progress {
      token = token != null && AttemptOffer.isToken(token) ? token : null;
    }

    /** Progress without a health check. */
    public Progress(
        TaskId task, long attempt, double fraction, String message, String status, boolean queued) {
      this(task, attempt, fraction, message, status, queued, null, 0, null, false);
    }

    /** Progress without a status. */
    public Progress(TaskId task, long attempt, double fraction, String message) {
      this(task, attempt, fraction, message, "", false);
    }
  }

  // COMPAT(0.6): no node sends it, but it is among the messages of 0.4.0.
  /** Lines of the attempt's log, which the task ignores. */
  record LogLines(TaskId task, long attempt, List<String> lines) implements RunnerReport {
    /** Copies the lines. */
    public LogLines {
      lines = List.copyOf(lines);
    }
  }

  /**
   * The operation has succeeded.
   *
   * @param result at most 64 KiB; not copied, so nobody writes to it
   * @param hiddenInput null for none, and from a node of version 0.4.0
   */
  record Succeeded(
      TaskId task,
      long attempt,
      byte[] result,
      @Nullable AttemptFiles files,
      @Added @Nullable AttemptUsage usage,
      @Added @Nullable HiddenInput hiddenInput)
      implements RunnerReport {
    /** A success without usage or a hidden input. */
    public Succeeded(TaskId task, long attempt, byte[] result, @Nullable AttemptFiles files) {
      this(task, attempt, result, files, null, null);
    }

    /** A success without files. */
    public Succeeded(TaskId task, long attempt, byte[] result) {
      this(task, attempt, result, null);
    }

    @Override
    public boolean usedState() {
      return hiddenInput == HiddenInput.STATE;
    }
  }

  /**
   * The operation has failed.
   *
   * @param outOfRoom whether the node lacked disk space, so that another may succeed
   * @param code that of a {@code FailureCode}; null if the reason has a mark
   */
  record Failed(
      TaskId task,
      long attempt,
      String reason,
      @Nullable AttemptFiles files,
      boolean outOfRoom,
      @Nullable String code,
      @Added @Nullable AttemptUsage usage)
      implements RunnerReport {
    /** Drops a malformed code, which events would store whole and unencrypted. */
    public Failed {
      code = code != null && FailureCode.isWellFormed(code) ? code : null;
    }

    /** A failure without usage. */
    public Failed(
        TaskId task,
        long attempt,
        String reason,
        @Nullable AttemptFiles files,
        boolean outOfRoom,
        @Nullable String code) {
      this(task, attempt, reason, files, outOfRoom, code, null);
    }

    /** A failure without a code. */
    public Failed(
        TaskId task, long attempt, String reason, @Nullable AttemptFiles files, boolean outOfRoom) {
      this(task, attempt, reason, files, outOfRoom, null);
    }

    /** A failure on a node with room. */
    public Failed(TaskId task, long attempt, String reason, @Nullable AttemptFiles files) {
      this(task, attempt, reason, files, false);
    }

    /** A failure without files. */
    public Failed(TaskId task, long attempt, String reason) {
      this(task, attempt, reason, null);
    }
  }

  /**
   * The operation has stopped on request.
   *
   * @param givenBack whether it has never started, and ends at {@link RunnerCommand.Watch#giveBack}
   */
  record Cancelled(
      TaskId task,
      long attempt,
      @Nullable AttemptFiles files,
      boolean givenBack,
      @Added @Nullable AttemptUsage usage)
      implements RunnerReport {
    /** A cancellation without usage. */
    public Cancelled(TaskId task, long attempt, @Nullable AttemptFiles files, boolean givenBack) {
      this(task, attempt, files, givenBack, null);
    }

    /** A cancellation of an attempt that may have run. */
    public Cancelled(TaskId task, long attempt, @Nullable AttemptFiles files) {
      this(task, attempt, files, false);
    }

    /** A cancellation without files. */
    public Cancelled(TaskId task, long attempt) {
      this(task, attempt, null);
    }
  }

  /** The runner knows nothing of the attempt: it was never started here, or is forgotten. */
  record NotRunning(TaskId task, long attempt) implements RunnerReport {}
}
