package io.mycelium.distribution.swarm;

import java.time.Duration;

/**
 * For how long a node has waited in vain for others, and so which of the {@link SourceTurns} have
 * come. Signs that others are at work begin the wait anew, but signs cost a hostile peer nothing:
 * they count only for the time that verified chunks have paid for. Times are monotonic nanoseconds.
 *
 * <p>INVARIANT: whatever peers say, they keep a node from its trusted sources no longer than their
 * chunks, and one of each neighbour in advance, would take at a rate that is enough, and its turn.
 */
final class TurnClock {
  /** After an outage peers have to make up for this much of it. More than the last turn waits. */
  private static final long MAX_ARREARS_NANOS = Duration.ofSeconds(30).toNanos();

  /** What peers can save up beside the advance; else a fast gigabyte would pay for a stall. */
  private static final long MAX_SAVED_NANOS = Duration.ofSeconds(30).toNanos();

  private final long turnNanos;
  private final long advanceNanos;

  /** How long a chunk takes from peers that give plenty. */
  private final long plentyNanos;

  /** How long a trusted source takes for a chunk; 0 if none was asked. */
  private long sourceNanos;

  private long signAtNanos;
  private long enoughAtNanos;
  private long paidUntilNanos;
  private boolean peersSuffice = true;

  /** The longest wait. It is not waited again, or who brings nothing would hold up each chunk. */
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

  /** Takes into account how the sources do now. */
  void review(boolean peersGiveEnough, long sourceTakesNanos, long now) {
    if (peersGiveEnough) {
      // Who is kept busy waits for nobody: over slow links news are rare long before the end.
      signAtNanos = now;
      enoughAtNanos = now;
    }
    sourceNanos = sourceTakesNanos;
    peersSuffice = since(enoughAtNanos, now) <= turnNanos;
  }

  /** Whether peers gave enough lately, so that what they have need not come from outside. */
  boolean peersSuffice() {
    return peersSuffice;
  }

  /** This node has brought a chunk of its own share: the others may be at theirs as long. */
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

  /** Whether a node may bring a chunk that it needs now and for which so many come before it. */
  boolean hasCome(int turn, long now) {
    if (turn == 0) {
      return true;
    }
    // Each time as many nodes as had a turn before: many in little time, if it ever comes to that.
    long wait = sourceNanos + turnNanos * (Integer.SIZE - Integer.numberOfLeadingZeros(turn));
    waitedNanos = Math.max(waitedNanos, since(signAtNanos, now));
    return waitedNanos > wait;
  }

  private long since(long sign, long now) {
    return Math.max(now - sign, now - paidUntilNanos);
  }
}
