package io.mycelium.distribution;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A point on the monotonic clock. */
public record Deadline(long nanos) {
  /** The point that is this far ahead. */
  public static Deadline after(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  /** Sleeps where there is no event to wait for. */
  public static void pause(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  /** The same, but an interrupt only ends the pause; the thread stays interrupted. */
  public static void pauseUnlessInterrupted(Duration time) {
    try {
      pause(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Polls a condition that has no event; false if the point passes first, or at an interrupt. */
  public boolean await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (isOver() || Thread.currentThread().isInterrupted()) {
        return false;
      }
      pauseUnlessInterrupted(Duration.ofMillis(20));
    }
    return true;
  }

  /** Whether the point has passed. */
  public boolean isOver() {
    return left().isZero();
  }

  /** The time until the point; zero once it has passed. */
  public Duration left() {
    return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
  }
}
