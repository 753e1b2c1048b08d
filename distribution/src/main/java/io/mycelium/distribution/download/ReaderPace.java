package io.mycelium.distribution.download;

/**
 * Tells whether a source is faster than its chunks are verified. Readers listen to it one at a time
 * and verify side by side, so it waits for them when verifying takes longer than all the others
 * listen. One more reader is worth a thread when there is a whole turn of listening left for it.
 * Safe for several threads.
 */
final class ReaderPace {
  /** So many good chunks make a measurement; a source that lies at once never has two readers. */
  static final int CHUNKS = 8;

  private int chunks;
  private long listenedNanos;
  private long verifiedNanos;

  /**
   * Takes a good chunk into account.
   *
   * @param listeningNanos from when a reader had its turn until all bytes were there
   * @param verifyingNanos from then until they were written
   * @param readers how many there are
   * @return whether one more is wanted; at most once for each measurement
   */
  synchronized boolean wantsMore(long listeningNanos, long verifyingNanos, int readers) {
    listenedNanos += listeningNanos;
    verifiedNanos += verifyingNanos;
    if (++chunks < CHUNKS) {
      return false;
    }
    boolean wanted = verifiedNanos > readers * listenedNanos;
    chunks = 0;
    listenedNanos = 0;
    verifiedNanos = 0;
    return wanted;
  }
}
