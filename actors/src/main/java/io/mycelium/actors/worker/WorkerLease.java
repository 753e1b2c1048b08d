package io.mycelium.actors.worker;

import java.time.Duration;

/**
 * The lease of one incarnation of a worker. Times are readings of the worker's monotonic clock,
 * pauses included. Thread-safe.
 *
 * <p>INVARIANT: an expired lease is never renewed, so members may rely on any gap in their grants
 * that is longer than the lease.
 */
public final class WorkerLease {
  private final long lengthNanos;
  private long contactNanos;
  private boolean expired;

  /** A lease that runs from the sending of the hello that a gateway has answered. */
  public WorkerLease(Duration length, long sentNanos) {
    this.lengthNanos = length.toNanos();
    this.contactNanos = sentNanos;
  }

  /** A gateway has answered a ping that was sent at this time. */
  public synchronized void answered(long sentNanos, long nowNanos) {
    if (!hasExpired(nowNanos) && sentNanos - contactNanos > 0 && nowNanos - sentNanos >= 0) {
      contactNanos = sentNanos;
    }
  }

  /** Whether the worker must stop its attempts. */
  public synchronized boolean hasExpired(long nowNanos) {
    expired |= nowNanos - contactNanos >= lengthNanos;
    return expired;
  }

  /** When the last answered ping was sent. */
  public synchronized long contactNanos() {
    return contactNanos;
  }

  /** How long the lease lasts after a contact. */
  public Duration length() {
    return Duration.ofNanos(lengthNanos);
  }
}
