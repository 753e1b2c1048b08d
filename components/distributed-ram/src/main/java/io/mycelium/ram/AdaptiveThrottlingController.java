package io.mycelium.ram;

import io.mycelium.ram.contract.DistributedRam.Limits;
import java.time.Duration;

/**
 * Decides for one link whether its backlog is small enough for an epoch, how much the writer must
 * be slowed, and when to give up. It has no clock: times are arguments, in nanoseconds. {@link
 * SendWindow} adapts the rate of each stream.
 */
final class AdaptiveThrottlingController {
  /** The largest backlog that counts as ready, 48 MiB; it may still grow before the capture. */
  private static final int MAX_READY_PAGES = 12_288;

  /** A backlog up to this size is always ready, so that latency alone can't prevent epochs. */
  private static final int MIN_READY_PAGES = 64;

  private static final int[] THROTTLE_PERCENT = {0, 25, 50, 70, 85, 93, 97, 99};
  private static final int LAST_STEP = THROTTLE_PERCENT.length - 1;
  private static final double SHRINK = 0.8;
  private static final int PATIENCES_FOR_A_PASS = 10;
  private static final long RAISE_AFTER_NANOS = Duration.ofMillis(200).toNanos();
  private static final long RELEASE_AFTER_NANOS = Duration.ofMillis(500).toNanos();

  /** What the link does next. */
  enum Decision {
    /** Wait for an epoch. */
    READY,
    /** Send the backlog while the writer runs. */
    COPY,
    /** The backlog will never be small enough. */
    GIVE_UP
  }

  private double pagesPerNano;
  private int step;
  private long stepAt;

  /** The backlog before the last pass, and the smallest since the link was ready; 0 if it is. */
  private int previous;

  private int smallest;
  private long smallestAt;

  int throttlePercent() {
    return THROTTLE_PERCENT[step];
  }

  /** Takes the speed of a finished pass or epoch. */
  void sent(int pages, long nanos) {
    // The time of a handful of pages is all latency, and would hide what the link can carry.
    if (pages >= MIN_READY_PAGES) {
      pagesPerNano = (double) pages / Math.max(1, nanos);
    }
  }

  /** Judges the backlog of an idle link. */
  Decision decide(int backlog, Limits limits, long now) {
    double inTime = pagesPerNano * (double) limits.epochTime().toNanos();
    if (backlog <= Math.clamp(inTime, MIN_READY_PAGES, MAX_READY_PAGES)) {
      if (step > 0 && now - stepAt >= RELEASE_AFTER_NANOS) {
        step--;
        stepAt = now;
      }
      previous = 0;
      return Decision.READY;
    }
    if (previous == 0 || backlog <= smallest * SHRINK) {
      smallest = backlog;
      smallestAt = now;
    }
    if (previous == 0 && step == 0) {
      stepAt = now;
    }
    boolean stalled = previous != 0 && backlog > previous * SHRINK;
    previous = backlog;
    if (stalled && now - stepAt >= RAISE_AFTER_NANOS) {
      if (step < LAST_STEP) {
        step++;
        stepAt = now;
      } else if (now - smallestAt >= limits.patience().toNanos()) {
        return Decision.GIVE_UP;
      }
    }
    return Decision.COPY;
  }

  /** Whether a running pass is so slow that its end is not worth waiting for. */
  static boolean passTooSlow(int done, int total, long elapsedNanos, Limits limits) {
    double patience = (double) limits.patience().toNanos();
    return elapsedNanos >= patience
        && (double) elapsedNanos * total > patience * PATIENCES_FOR_A_PASS * done;
  }
}
