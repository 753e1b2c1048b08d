package io.mycelium.machine.join;

import java.time.Duration;
import java.util.function.LongSupplier;

/** A token bucket. */
public final class RateLimit {
  private final long burstNanos;
  private final long intervalNanos;
  private final LongSupplier nanos;
  private long emptyAt;

  /** Allows {@code burst} events at once, and one more after each interval. */
  public RateLimit(int burst, Duration interval, LongSupplier nanos) {
    this.intervalNanos = interval.toNanos();
    this.burstNanos = burst * intervalNanos;
    this.nanos = nanos;
    this.emptyAt = nanos.getAsLong() - burstNanos;
  }

  /** Whether an event is allowed now. */
  synchronized boolean isOpen() {
    return nanos.getAsLong() - emptyAt >= intervalNanos;
  }

  /** Counts an event, if it is allowed. */
  public synchronized boolean tryAcquire() {
    if (!isOpen()) {
      return false;
    }
    long now = nanos.getAsLong();
    emptyAt = now - Math.min(now - emptyAt, burstNanos) + intervalNanos;
    return true;
  }
}
