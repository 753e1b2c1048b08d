package io.mycelium.distribution.download;

/**
 * Detects that a source sends faster than its chunks are verified. Readers read from the source one
 * at a time and verify in parallel, so the source waits when one verification takes longer than the
 * reads of all other readers. Another reader is worth a thread when a whole read fits into that
 * wait. Thread-safe.
 */
final class ReaderPace {
  /**
   * The valid chunks per measurement, so a source that starts with bad ones never gets two readers.
   */
  static final int CHUNKS = 8;

  private int chunks;
  private long listenedNanos;
  private long verifiedNanos;

  /**
   * Takes a good chunk into account.
   *
   * @param listeningNanos the time from the start of a reader's turn until the chunk was received
   * @param verifyingNanos the time from then until the chunk was written
   * @param readers the current number of readers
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
