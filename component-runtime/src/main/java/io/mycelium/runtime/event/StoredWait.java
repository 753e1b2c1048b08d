package io.mycelium.runtime.event;

import java.time.Duration;

/** A wait whose end an event has stored as a time of the wall clock. */
public final class StoredWait {
  /** The difference between the clocks of two nodes that is still plausible. */
  private static final long SKEW_MS = 60_000;

  private StoredWait() {}

  /** Whether the wait goes on. An end beyond the longest wait comes from a wrong clock. */
  public static boolean lasts(long endMs, long nowMs, Duration longest) {
    return nowMs < endMs && endMs - nowMs <= longest.toMillis() + SKEW_MS;
  }
}
