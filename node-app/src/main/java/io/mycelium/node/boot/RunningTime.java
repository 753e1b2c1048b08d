package io.mycelium.node.boot;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that leaves out the time in which this process was suspended, so that a pause
 * expires no lease and uses up no time limit. It must be read at least every {@link #READ_EVERY}.
 */
final class RunningTime implements LongSupplier {
  static final Duration READ_EVERY = Duration.ofSeconds(1);

  /** A longer gap between two readings is a pause, and counts as this much. */
  static final Duration MAX_GAP = Duration.ofSeconds(3);

  private final LongSupplier nanos;
  private long lastNanos;
  private long pausedNanos;

  RunningTime(LongSupplier nanos) {
    this.nanos = nanos;
    this.lastNanos = nanos.getAsLong();
  }

  @Override
  public synchronized long getAsLong() {
    long now = nanos.getAsLong();
    pausedNanos += Math.max(0, now - lastNanos - MAX_GAP.toNanos());
    lastNanos = now;
    return now - pausedNanos;
  }
}
