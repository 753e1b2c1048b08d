package io.mycelium.distribution;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** A pause that doubles with each failure in a row, from the first to the longest. */
public record Backoff(Duration first, Duration max) {
  /** The pause after this many failures; the first pause for one or fewer. */
  public Duration after(long failures) {
    Duration pause = first;
    for (long i = 1; i < failures && pause.isPositive() && pause.compareTo(max) < 0; i++) {
      pause = pause.multipliedBy(2);
    }
    return pause.compareTo(max) < 0 ? pause : max;
  }

  /** From half of that pause to all of it, so that callers do not retry in step. */
  public Duration jittered(long failures, RandomGenerator random) {
    long longest = after(failures).toNanos();
    return Duration.ofNanos(random.nextLong(longest / 2, longest + 1));
  }
}
