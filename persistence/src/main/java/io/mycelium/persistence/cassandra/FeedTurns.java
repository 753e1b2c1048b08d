package io.mycelium.persistence.cassandra;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Spaces one writer's attempts to add a page to the feed. Attempts that overlap interrupt each
 * other's Paxos rounds, and only one succeeds.
 *
 * <p>A writer that lost pauses for part of a round, and less with each further loss, so that it
 * does not starve. One that won pauses longer, to let the others in, as long as it has lost
 * recently. A writer that is alone never pauses.
 */
final class FeedTurns {
  /** For this many pages after a loss, a writer assumes that others are writing. */
  private static final int SHARED_PAGES = 8;

  /** A round that took longer waited for something other than the writers. */
  private static final long MAX_ROUND_NANOS = 50_000_000;

  private final RandomGenerator random;
  private int losses;
  private int sharedPages;

  FeedTurns(RandomGenerator random) {
    this.random = random;
  }

  /** The pause after an attempt that took this long. */
  Duration pauseAfter(boolean won, long roundNanos) {
    double rounds = won ? afterWin() : afterLoss();
    return Duration.ofNanos((long) (rounds * Math.min(roundNanos, MAX_ROUND_NANOS)));
  }

  /** Whether this writer has lost no attempt recently. */
  boolean isAlone() {
    return sharedPages == 0;
  }

  private double afterWin() {
    losses = 0;
    sharedPages = Math.max(0, sharedPages - 1);
    return sharedPages > 0 ? random.nextDouble(1, 3) : 0;
  }

  private double afterLoss() {
    losses++;
    sharedPages = SHARED_PAGES;
    return random.nextDouble() / losses;
  }
}
