package io.mycelium.consensus.raft;

import java.util.Comparator;

/**
 * The last entry that a copy of the state includes. The greatest has the most data.
 *
 * @param current whether the entry is from the log of the charter's group, not of another one
 * @param group that of files which were set aside; empty for a running member
 * @param lastToken of those files; the tokens of a later group exceed all of an earlier one
 */
record Position(boolean current, long term, long index, String group, long lastToken)
    implements Comparable<Position> {
  static final Position NONE = new Position(false, 0, -1);

  private static final Comparator<Position> ORDER =
      Comparator.comparing(Position::current)
          .thenComparingLong(Position::term)
          .thenComparingLong(Position::index);

  Position(boolean current, long term, long index) {
    this(current, term, index, "", 0);
  }

  Position in(String storedGroup, long token) {
    return index < 0 ? this : new Position(current, term, index, storedGroup, token);
  }

  static Position of(boolean current, long term, long index) {
    return index < 0 ? NONE : new Position(current, term, index);
  }

  Position max(Position other) {
    return compareTo(other) >= 0 ? this : other;
  }

  @Override
  public int compareTo(Position other) {
    // Each group counts its terms from 1.
    boolean ofTwoGroups = !group.isEmpty() && !other.group.isEmpty() && !group.equals(other.group);
    return ofTwoGroups && lastToken != other.lastToken
        ? Long.compare(lastToken, other.lastToken)
        : ORDER.compare(this, other);
  }

  /** The data, in words. */
  String describe() {
    return index < 0
        ? "an empty store"
        : "the log%s up to entry %d".formatted(current ? "" : " of another group", index);
  }
}
