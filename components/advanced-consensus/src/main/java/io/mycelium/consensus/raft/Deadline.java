package io.mycelium.consensus.raft;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A time on the monotonic clock. */
record Deadline(long nanos) {
  static Deadline after(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  /** Waits between two attempts. */
  static void pause(Duration time) throws InterruptedException {
    LockSupport.parkNanos(time.toNanos());
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  boolean hasPassed() {
    return System.nanoTime() - nanos >= 0;
  }
}
