package io.mycelium.runtime;

import java.util.concurrent.CompletableFuture;

/** An attempt that runs or has ended. */
public interface RunningTask {
  /** Completes once with how it ended, never exceptionally. */
  CompletableFuture<TaskOutcome> outcome();

  /** The code of its failure, once the outcome is {@link TaskOutcome.Failed}. */
  default FailureCode failureCode() {
    return FailureCode.OPERATION_FAILED;
  }

  /** Tells it to stop: sets its flag and interrupts its thread. It ends when it ends. */
  void cancel();

  /** False while the attempt waits for room on the node. */
  default boolean hasStarted() {
    return true;
  }

  /** The memory for which it waits among the node's programs; 0 if it does not. */
  default long awaitedBytes() {
    return 0;
  }

  /** Cancels it only if it still waits there; true if it will never start. */
  default boolean giveBack() {
    return false;
  }
}
