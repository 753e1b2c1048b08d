package io.mycelium.distribution.reputation;

import java.time.Duration;

/**
 * Counts of good and bad outcomes: a Beta distribution of the probability of a good one, with a
 * prior of one of each (Jøsang and Ismail, The Beta Reputation System, 2002).
 *
 * @param good the weight of the good outcomes
 * @param bad the weight of the bad outcomes
 */
record Evidence(double good, double bad) {
  static final Evidence NONE = new Evidence(0, 0);

  /** The standard deviations for a 95 % lower bound: one peer in twenty is worse than its bound. */
  private static final double DEVIATIONS = 1.64;

  Evidence plus(double moreGood, double moreBad) {
    return new Evidence(good + moreGood, bad + moreBad);
  }

  /** The evidence after decaying for a time; a clock that was set back causes no decay. */
  Evidence after(Duration elapsed, Duration halfLife) {
    double halves = Math.max(0, elapsed.toMillis()) / (double) halfLife.toMillis();
    double left = Math.pow(0.5, halves);
    return new Evidence(good * left, bad * left);
  }

  /** The total weight, including the prior. */
  double weight() {
    return good + bad + 2;
  }

  /** The probability that the next outcome is good. */
  double expectation() {
    return (good + 1) / weight();
  }

  /** A lower confidence bound of that probability; the less evidence, the lower it is. */
  double lowerBound() {
    double variance = (good + 1) * (bad + 1) / (weight() * weight() * (weight() + 1));
    return Math.max(0, expectation() - DEVIATIONS * Math.sqrt(variance));
  }
}
