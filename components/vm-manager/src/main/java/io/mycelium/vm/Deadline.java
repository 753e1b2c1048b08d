package io.mycelium.vm;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A point on the monotonic clock. */
record Deadline(long nanos) {
  static Deadline after(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  static Deadline now() {
    return after(Duration.ZERO);
  }

  boolean isOver() {
    return !left().isPositive();
  }

  /** Negative once it has passed. */
  Duration left() {
    return Duration.ofNanos(nanos - System.nanoTime());
  }

  /** The time since it has passed. */
  Duration elapsed() {
    return left().negated();
  }

  void await() throws InterruptedException {
    var _ = new CountDownLatch(1).await(left().toNanos(), TimeUnit.NANOSECONDS);
  }
}
