package io.mycelium.distribution.swarm;

import java.time.Duration;

/**
 * Measures how long a node has waited for others without result, and so which of the {@link
 * SourceTurns} have come. A sign of progress by others restarts the wait. But a hostile peer can
 * fake signs, so they count only within the time credit earned by verified chunks. Times are
 * monotonic nanoseconds.
 *
 * <p>INVARIANT: whatever peers claim, they keep a node from its trusted sources no longer than the
 * wait for its turn, plus the time that their chunks, and one advance chunk per neighbour, would
 * take at a sufficient rate.
 */
final class TurnClock {
  /** The largest debt that peers must make up after an outage; longer than the last turn's wait. */
  private static final long MAX_ARREARS_NANOS = Duration.ofSeconds(30).toNanos();

  /** The largest credit beyond the advance; otherwise a fast gigabyte would excuse a long stall. */
  private static final long MAX_SAVED_NANOS = Duration.ofSeconds(30).toNanos();

  private final long turnNanos;
  private final long advanceNanos;

  /** The time for a chunk at the rate that counts as enough from peers. */
  private final long plentyNanos;

  /** How long a trusted source takes for a chunk; 0 if none was asked. */
  private long sourceNanos;

  private long signAtNanos;
  private long enoughAtNanos;
  private long paidUntilNanos;
  private boolean peersSuffice = true;

  /**
   * The longest wait so far. It carries over, or a node that fetches nothing would delay every
   * chunk.
   */
  private long waitedNanos;

  TurnClock(TransferLimits limits, int chunkBytes, long now) {
    this.turnNanos = limits.trustedAfter().toNanos();
    this.plentyNanos = (long) (1e9 * chunkBytes / limits.peersBytesPerSecond());
    this.signAtNanos = now;
    this.enoughAtNanos = now;
    // The first chunks of all neighbours share the link, and come together.
    this.advanceNanos = limits.maxNeighbours() * plentyNanos;
    this.paidUntilNanos = now + advanceNanos;
  }

  /** Updates the clock with the sources' current performance. */
  void review(boolean peersGiveEnough, long sourceTakesNanos, long now) {
    if (peersGiveEnough) {
      // A node that is kept busy is not waiting. On slow links, new chunks become rare long before
      // the end.
      signAtNanos = now;
      enoughAtNanos = now;
    }
    sourceNanos = sourceTakesNanos;
    peersSuffice = since(enoughAtNanos, now) <= turnNanos;
  }

  /** Whether peers delivered enough recently, so that their chunks need not come from outside. */
  boolean peersSuffice() {
    return peersSuffice;
  }

  /**
   * Records that this node fetched a chunk of its own share; the others may need as long for
   * theirs.
   */
  void brought(long now) {
    signAtNanos = now;
    paidUntilNanos = now + Math.max(0, paidUntilNanos - now);
  }

  /** A peer says that it has a chunk which no other has. */
  void turnedUp(long now) {
    signAtNanos = now;
  }

  /** A peer gave a chunk that was missing. */
  void peerGave(long now) {
    long balance =
        Math.clamp(paidUntilNanos - now, -MAX_ARREARS_NANOS, advanceNanos + MAX_SAVED_NANOS);
    paidUntilNanos = now + balance + Math.max(plentyNanos, 2 * sourceNanos);
  }

  /** Whether this node may now fetch a needed chunk for which {@code turn} nodes precede it. */
  boolean hasCome(int turn, long now) {
    if (turn == 0) {
      return true;
    }
    // Each step doubles the nodes that may fetch, so that many get a turn quickly if necessary.
    long wait = sourceNanos + turnNanos * (Integer.SIZE - Integer.numberOfLeadingZeros(turn));
    waitedNanos = Math.max(waitedNanos, since(signAtNanos, now));
    return waitedNanos > wait;
  }

  private long since(long sign, long now) {
    return Math.max(now - sign, now - paidUntilNanos);
  }
}
