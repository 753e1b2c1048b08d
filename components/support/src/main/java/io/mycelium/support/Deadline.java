package io.mycelium.support;

import java.io.InterruptedIOException;
import java.time.Duration;

/** A point on the monotonic clock. */
public record Deadline(long nanos) {
  /** The point that is this far ahead. */
  public static Deadline after(Duration time) {
    return new Deadline(System.nanoTime() + time.toNanos());
  }

  /** The present, which has already passed. */
  public static Deadline now() {
    return after(Duration.ZERO);
  }

  /** Sleeps where there is no event to wait for. An interrupt ends even a pause of zero. */
  public static void pause(Duration time) throws InterruptedException {
    Thread.sleep(time.isNegative() ? Duration.ZERO : time);
  }

  /** The same within I/O: an interrupt fails the operation, and the thread stays interrupted. */
  public static void pauseIo(Duration time) throws InterruptedIOException {
    try {
      pause(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting");
    }
  }

  /** Whether the point has passed. */
  public boolean isOver() {
    return !left().isPositive();
  }

  /** The time until the point; negative once it has passed. */
  public Duration left() {
    return Duration.ofNanos(nanos - System.nanoTime());
  }

  /** The time since the point. */
  public Duration elapsed() {
    return left().negated();
  }
}
