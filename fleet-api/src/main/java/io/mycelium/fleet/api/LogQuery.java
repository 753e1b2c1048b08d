package io.mycelium.fleet.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Selects lines of a task's log.
 *
 * @param attempt the attempt; 0 for the latest and those that follow it
 * @param after the index of the last line that is known; 0 for none
 * @param tail only this many of the last lines, unless {@code after} is set; null for all
 * @param since only lines of this time or later; null for all
 */
public record LogQuery(long attempt, long after, @Nullable Long tail, @Nullable Instant since) {
  /** The whole log of the latest attempt. */
  public static final LogQuery ALL = new LogQuery(0, 0, null, null);

  /** The index of a line is its number plus this much for each earlier attempt. */
  public static final long INDEXES_PER_ATTEMPT = 1_000_000_000_000L;

  /** Refuses negative numbers. */
  public LogQuery {
    requireNotNegative("attempt", attempt);
    requireNotNegative("after", after);
    requireNotNegative("tail", tail == null ? 0 : tail);
  }

  private static void requireNotNegative(String name, long value) {
    if (value < 0) {
      throw new IllegalArgumentException(
          "%s is %d; give a number that is not negative".formatted(name, value));
    }
  }

  /** The query for the page after one that ended at this index. */
  public LogQuery continuedAfter(long index) {
    return new LogQuery(attempt, index, null, since);
  }
}
