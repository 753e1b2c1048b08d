package io.mycelium.consensus.raft;

import java.util.Comparator;

/**
 * The last entry that a copy of the state includes. The greatest has the most data.
 *
 * @param current whether the entry is from the log of the charter's group, not of another one
 */
record Position(boolean current, long term, long index) implements Comparable<Position> {
  static final Position NONE = new Position(false, 0, -1);

  private static final Comparator<Position> ORDER =
      Comparator.comparing(Position::current)
          .thenComparingLong(Position::term)
          .thenComparingLong(Position::index);

  static Position of(boolean current, long term, long index) {
    return index < 0 ? NONE : new Position(current, term, index);
  }

  Position max(Position other) {
    return compareTo(other) >= 0 ? this : other;
  }

  @Override
  public int compareTo(Position other) {
    return ORDER.compare(this, other);
  }

  /** The data, in words. */
  String describe() {
    return index < 0
        ? "an empty store"
        : "the log%s up to entry %d".formatted(current ? "" : " of another group", index);
  }
}
