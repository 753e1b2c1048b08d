package io.mycelium.persistence;

/**
 * Notices that a store has lost events which this client has stored or seen, as when a standby that
 * lacked them was promoted. The store then refuses the client's appends.
 */
public interface RollbackGuard {
  /**
   * An event of the feed.
   *
   * @param digest in hexadecimal; empty if the event is no longer stored
   */
  record Mark(long index, String digest) {
    /** The place before the first event. */
    public static final Mark START = new Mark(0, "");
  }

  /** The newest event that the store must have. */
  Mark mark();

  /** Demands an event that an earlier client has seen. */
  void demand(Mark mark);

  /** Whether the store has the marked event. If so, its newest event is marked. Blocks. */
  boolean advance();
}
