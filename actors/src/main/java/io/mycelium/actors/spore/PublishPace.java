package io.mycelium.actors.spore;

import java.time.Duration;

/**
 * How often a card may and must be written.
 *
 * @param shortest the shortest time between two cards, however often the facts change
 * @param witness the longest time between two cards of a witness, even if nothing changes: other
 *     nodes rely on its clock and its signature
 * @param longest the longest time between two cards of any other node
 */
public record PublishPace(Duration shortest, Duration witness, Duration longest) {
  /** At most once a second; at least once a minute, or every five minutes. */
  public static final PublishPace DEFAULT =
      new PublishPace(Duration.ofSeconds(1), Duration.ofMinutes(1), Duration.ofMinutes(5));

  /** Refuses intervals that contradict each other or are not positive. */
  public PublishPace {
    if (!shortest.isPositive()
        || witness.compareTo(shortest) < 0
        || longest.compareTo(witness) < 0) {
      throw new IllegalArgumentException(
          "a card can't be written at most every %s and at least every %s, or %s by a witness"
              .formatted(shortest, longest, witness));
    }
  }

  /** Whether to write now. */
  public boolean isDue(Duration sinceLast, boolean changed, boolean isWitness) {
    Duration wait = changed ? shortest : isWitness ? witness : longest;
    return sinceLast.compareTo(wait) >= 0;
  }
}
