package io.mycelium.consensus.trust;

import java.time.Duration;

/**
 * The rounds that timed out while a node was the leader.
 *
 * @param weight their sum after decay, as of the last one
 * @param lastMs when the last one was recorded
 */
public record MissedRounds(long count, double weight, long lastMs) {
  /** A clean record. */
  public static final MissedRounds NONE = new MissedRounds(0, 0, 0);

  /** The time in which a missed round loses half of its weight. */
  public static final Duration HALF_LIFE = Duration.ofMinutes(10);

  /** The weight at a later time. */
  public double weightAt(long nowMs) {
    double halfLives = Math.max(0, nowMs - lastMs) / (double) HALF_LIFE.toMillis();
    return weight * StrictMath.pow(0.5, halfLives);
  }

  /** The record with one more missed round. */
  public MissedRounds plusOne(long nowMs) {
    return new MissedRounds(count + 1, weightAt(nowMs) + 1, nowMs);
  }
}
