package io.mycelium.distribution.swarm;

import java.time.Duration;
import java.util.List;

/**
 * The intervals at which a node searches for others that fetch the same bundle. They are short at
 * first, because nodes that start together do not know of each other yet.
 */
public final class SearchPace {
  private static final List<Duration> WAITS =
      List.of(Duration.ofMillis(250), Duration.ofSeconds(1), Duration.ofSeconds(5));

  private SearchPace() {}

  /** The pause before the next search, after this many searches. */
  public static Duration after(int looks) {
    return WAITS.get(Math.min(looks, WAITS.size()) - 1);
  }
}
