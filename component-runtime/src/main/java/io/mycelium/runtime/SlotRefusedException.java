package io.mycelium.runtime;

import java.util.concurrent.RejectedExecutionException;

/** A slot starts no attempt, because it unloads, is full, or has lost its process. */
public final class SlotRefusedException extends RejectedExecutionException {
  private static final long serialVersionUID = 1L;

  private final FailureCode code;

  private SlotRefusedException(FailureCode code, String message) {
    super(message);
    this.code = code;
  }

  /** The refusal of a slot that unloads. */
  public static SlotRefusedException unloads(String slot) {
    return new SlotRefusedException(FailureCode.NOT_STARTED, "slot %s unloads".formatted(slot));
  }

  /** The refusal of a slot that runs its most attempts. */
  public static SlotRefusedException full(String slot, long running, long limit) {
    return new SlotRefusedException(
        FailureCode.NOT_STARTED, "slot %s runs %d tasks, limit %d".formatted(slot, running, limit));
  }

  /** The refusal of a slot whose process has ended. */
  public static SlotRefusedException gone(String slot, String how) {
    return new SlotRefusedException(
        FailureCode.PROCESS_ENDED, "slot %s is gone: %s".formatted(slot, how));
  }

  FailureCode code() {
    return code;
  }
}
