package io.mycelium.distribution.peer;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits the combined sending rate of a server's connections. */
final class SendingRate {
  /**
   * The most bytes sent in one turn, so that a large chunk does not delay other clients for long.
   */
  static final int SLICE_BYTES = 256 << 10;

  private final boolean unlimited;
  private final LongSupplier nanos;
  private final RateShares shares;

  /**
   * @param bytesPerSecond 0 for no limit
   */
  SendingRate(long bytesPerSecond, LongSupplier nanos) {
    this.unlimited = bytesPerSecond == 0;
    this.nanos = nanos;
    this.shares = new RateShares(bytesPerSecond, nanos.getAsLong());
  }

  boolean isUnlimited() {
    return unlimited;
  }

  /** Waits until this many bytes may be sent to a download of the class. */
  synchronized void await(RateClass rateClass, long bytes) throws InterruptedIOException {
    shares.wants(rateClass);
    try {
      long pause = shares.pauseNanos(nanos.getAsLong());
      while (pause > 0 || shares.next().orElseThrow() != rateClass) {
        // Rounded up, since a wait of 0 never ends. A sender wakes those that wait for their turn.
        wait(TimeUnit.NANOSECONDS.toMillis(pause) + 1);
        pause = shares.pauseNanos(nanos.getAsLong());
      }
      shares.sends(rateClass, bytes, nanos.getAsLong());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting to send");
    } finally {
      shares.wantsNoMore(rateClass);
      notifyAll();
    }
  }
}
