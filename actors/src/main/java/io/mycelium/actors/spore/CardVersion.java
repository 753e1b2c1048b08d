package io.mycelium.actors.spore;

import java.util.Comparator;

/**
 * The version of a card, which orders the cards of one node.
 *
 * @param incarnation the node's incarnation
 * @param counter the card's number within that incarnation, from 1
 * @param writtenAtMs the time of writing, which tells live nodes from gone ones; never used for
 *     ordering
 */
public record CardVersion(long incarnation, long counter, long writtenAtMs)
    implements Comparable<CardVersion> {
  private static final Comparator<CardVersion> ORDER =
      Comparator.comparingLong(CardVersion::incarnation)
          .thenComparingLong(CardVersion::counter)
          .thenComparingLong(CardVersion::writtenAtMs);

  /** Refuses a counter below 1, and negative values. */
  public CardVersion {
    if (incarnation < 0 || counter < 1 || writtenAtMs < 0) {
      throw new IllegalArgumentException(
          "card version %d/%d at %d ms is not possible"
              .formatted(incarnation, counter, writtenAtMs));
    }
  }

  @Override
  public int compareTo(CardVersion other) {
    return ORDER.compare(this, other);
  }
}
