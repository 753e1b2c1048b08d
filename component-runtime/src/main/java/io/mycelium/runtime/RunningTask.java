package io.mycelium.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** An attempt that runs or has ended. */
public interface RunningTask {
  /** Completes once, never exceptionally. */
  CompletableFuture<AttemptResult> result();

  /** A new future of the result's outcome. */
  default CompletableFuture<TaskOutcome> outcome() {
    return result().thenApply(AttemptResult::outcome);
  }

  /**
   * Asks the attempt to stop: sets its flag and interrupts its thread. Does not wait for its end.
   */
  void cancel();

  /** False while the attempt waits for room on the node. */
  default boolean hasStarted() {
    return true;
  }

  /** Whether its program is paused for lack of a lease, or was at most this long ago. */
  default boolean wasPausedWithin(Duration time) {
    return false;
  }

  /** The memory that the attempt's program waits for on the node; 0 if it does not wait. */
  default long awaitedBytes() {
    return 0;
  }

  /** Cancels the attempt only if it still waits for memory; true if it will never start. */
  default boolean giveBack() {
    return false;
  }

  /** Whether it has ended, and no process can write its output files any more. */
  default boolean hasClosedOutputs() {
    return false;
  }

  /** An attempt that has ended already. */
  static RunningTask ended(AttemptResult result) {
    return of(CompletableFuture.completedFuture(result), () -> {});
  }

  /** An attempt that never waits for room on the node. */
  static RunningTask of(CompletableFuture<AttemptResult> result, Runnable cancel) {
    return new RunningTask() {
      @Override
      public CompletableFuture<AttemptResult> result() {
        return result;
      }

      @Override
      public void cancel() {
        cancel.run();
      }
    };
  }
}
