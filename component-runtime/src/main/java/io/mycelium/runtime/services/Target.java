package io.mycelium.runtime.services;

import java.time.Duration;
import java.util.function.Consumer;

/** The receiver of an offer's calls: an object in this JVM or in another process. */
public interface Target {
  /**
   * Starts a call, on no thread of the caller's.
   *
   * @param atMost how long the start may block
   * @param end receives the answer once; never if the target's slot is gone before
   */
  Running call(ServiceCall call, Duration atMost, Consumer<ServiceAnswer> end)
      throws InterruptedException;

  /** Drops the reference to the implementation. */
  void close();

  /** A call that was started. */
  @FunctionalInterface
  interface Running {
    /** Asks the call to stop. */
    void interrupt();

    /** The caller no longer waits: it has taken the answer, or never will. */
    default void close() {}
  }
}
