package io.mycelium.runtime;

import io.mycelium.api.FileLists;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of an ended attempt: its outcome, its usage and its stored files.
 *
 * @param code that of a failure, unless its reason has a mark
 * @param usage null if it was not measured
 * @param hiddenInput null for none
 * @param outOfRoom whether the node lacked disk space, so that another may succeed
 * @param lost whether its program is gone without an outcome of its own, so that its failure must
 *     not count
 * @param outputs the stored output files, sorted by name
 * @param log the stored log; null if there is none, or it is stored later
 */
public record AttemptResult(
    TaskOutcome outcome,
    FailureCode code,
    @Nullable AttemptUsage usage,
    @Nullable HiddenInput hiddenInput,
    boolean outOfRoom,
    boolean lost,
    List<FileLists.Entry> outputs,
    FileLists.@Nullable Entry log) {
  /** The result of an attempt that has stopped on request. */
  public static final AttemptResult CANCELLED = of(new TaskOutcome.Cancelled());

  /** A result with nothing but an outcome. */
  public static AttemptResult of(TaskOutcome outcome) {
    return of(outcome, FailureCode.OPERATION_FAILED);
  }

  /** A result with an outcome, and a code in case that is a failure. */
  public static AttemptResult of(TaskOutcome outcome, FailureCode code) {
    return new AttemptResult(outcome, code, null, null, false, false, List.of(), null);
  }

  /** A success. */
  public static AttemptResult succeeded(byte[] result) {
    return of(new TaskOutcome.Succeeded(result));
  }

  /** A failure of the operation, or one whose reason has a mark. */
  public static AttemptResult failed(String reason) {
    return of(new TaskOutcome.Failed(reason));
  }

  /** The failure of an attempt that was not started because of this exception. */
  public static AttemptResult refused(RuntimeException why) {
    return of(new TaskOutcome.Failed(String.valueOf(why.getMessage())), FailureCode.of(why));
  }

  /** The failure of an attempt whose program is gone. */
  public static AttemptResult lost(String reason) {
    return new AttemptResult(
        new TaskOutcome.Failed(reason),
        FailureCode.OPERATION_FAILED,
        null,
        null,
        false,
        true,
        List.of(),
        null);
  }

  /** A copy with another outcome. */
  public AttemptResult with(TaskOutcome other) {
    return new AttemptResult(other, code, usage, hiddenInput, outOfRoom, lost, outputs, log);
  }

  /** A copy with a hidden input. */
  public AttemptResult having(@Nullable HiddenInput input) {
    return new AttemptResult(outcome, code, usage, input, outOfRoom, lost, outputs, log);
  }

  /** This result, marked as out of room if the disk is full. */
  public AttemptResult outOfRoomIf(boolean isFull) {
    return isFull
        ? new AttemptResult(outcome, code, usage, hiddenInput, true, lost, outputs, log)
        : this;
  }

  /** A copy with the files that were stored. */
  public AttemptResult stored(List<FileLists.Entry> files, FileLists.@Nullable Entry storedLog) {
    return new AttemptResult(outcome, code, usage, hiddenInput, outOfRoom, lost, files, storedLog);
  }
}
