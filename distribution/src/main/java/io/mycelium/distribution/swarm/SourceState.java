package io.mycelium.distribution.swarm;

import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The scheduler's state for one source. */
final class SourceState {
  /** The lifecycle of a source. */
  enum Phase {
    /** The source is known and has not been contacted. */
    OFFERED,
    /** The source is being contacted. */
    OPENING,
    /** The source has reported its chunks and takes requests. */
    READY,
    /** The source failed, sent a wrong chunk, or was replaced by another. */
    ENDED
  }

  /**
   * A chunk that was asked for.
   *
   * @param planned whether the source may have requested it before it was asked
   */
  record Flight(int chunk, long askedAtNanos, boolean planned) {}

  /** The weight of the last chunk in the measured time. */
  private static final double LATEST = 0.3;

  /** The fewest bytes that must arrive within the chunk timeout to count as progress. */
  private static final int PROGRESS_BYTES = 16 << 10;

  /**
   * A peer's initial window, so that it need not wait for the next request. Trusted sources start
   * with one chunk, since theirs cost more.
   */
  private static final int FIRST_WINDOW = 2;

  final SourceId id;
  final SourceKind kind;
  final int order;
  final Deque<Flight> flights = new ArrayDeque<>(FIRST_WINDOW);

  Phase phase = Phase.OFFERED;
  long[] chunks;
  boolean sequential;

  /** A peer that had everything when it was connected. */
  boolean whole;

  /** Whether the source has ever had a missing chunk, so that finding it again is no progress. */
  boolean wasOfUse;

  /** Whether this complete peer is asked only for chunks that have not spread to other peers. */
  boolean spared;

  boolean lied;
  int retriesLeft;
  long phaseSinceNanos;
  long newsAtNanos;
  int deliveredLately;
  String ending = "";

  private final TransferLimits limits;

  /** The factor by which the source's chunk timeout is extended. */
  private int patience = 1;

  private double nanosPerByte;
  private long shortestWaitNanos = Long.MAX_VALUE;

  /**
   * The shortest wait for an unplanned chunk; that for a planned one can be far below a round trip.
   */
  private long roundTripNanos = Long.MAX_VALUE;

  private long deliveredAtNanos;
  private long receivedBytes;
  private long receivedAtNanos;

  SourceState(
      SourceId id, SourceKind kind, int order, long[] nothing, TransferLimits limits, long now) {
    this.id = id;
    this.kind = kind;
    this.order = order;
    this.chunks = nothing;
    this.limits = limits;
    this.retriesLeft = kind == SourceKind.TRUSTED ? limits.trustedRetries() : 0;
    this.phaseSinceNanos = now;
    this.deliveredAtNanos = now;
  }

  boolean isPeer() {
    return kind.isPeer();
  }

  boolean isReady() {
    return phase == Phase.READY;
  }

  boolean isOpening() {
    return phase == Phase.OPENING;
  }

  boolean isOffered() {
    return phase == Phase.OFFERED;
  }

  /**
   * Whether this is a peer that had no free slot or was replaced; it is offered again when
   * rediscovered.
   */
  boolean mayHavePlaceLater(long now) {
    return isPeer()
        && phase == Phase.ENDED
        && ending.isEmpty()
        && now - phaseSinceNanos < limits.starvedAfter().toNanos();
  }

  void enter(Phase next, long now) {
    phase = next;
    phaseSinceNanos = now;
    newsAtNanos = now;
    receivedBytes = 0;
    receivedAtNanos = now;
  }

  /** Nanoseconds per byte, 0 while nothing was measured. */
  double nanosPerByte() {
    return nanosPerByte;
  }

  /** The source's rate, lowered by the current wait for a chunk; 0 while nothing was measured. */
  double bytesPerNano(int chunkBytes, long now) {
    return nanosPerByte == 0 ? 0 : chunkBytes / takesNanos(chunkBytes, now);
  }

  /** The source's time for a chunk, at least as long as the current wait; 0 if unknown. */
  double takesNanos(int chunkBytes, long now) {
    Flight oldest = flights.peekFirst();
    double waiting = oldest == null ? 0 : (double) now - busySince(oldest);
    return Math.max(expectedNanos(chunkBytes), waiting);
  }

  /** Whether a chunk takes no more than twice what it took before. */
  boolean isInTime(int chunkBytes, long now) {
    return takesNanos(chunkBytes, now) <= 2 * expectedNanos(chunkBytes);
  }

  /** Since when the source works on the oldest request. */
  long busySince(Flight oldest) {
    return Math.max(oldest.askedAtNanos(), deliveredAtNanos);
  }

  /** When the source last delivered a chunk. */
  long deliveredAtNanos() {
    return deliveredAtNanos;
  }

  /** Whether the source has exceeded its chunk timeout, and is not sending either. */
  boolean isOverdue(Flight oldest, int lengthBytes, long now) {
    return now - busySince(oldest) > patienceNanos(lengthBytes)
        && now - receivedAtNanos > limits.chunkTimeout().toNanos();
  }

  /** Records the total bytes received, including those of an unfinished chunk. */
  void received(long bytes, long now) {
    if (bytes - receivedBytes >= PROGRESS_BYTES) {
      receivedBytes = bytes;
      receivedAtNanos = now;
    }
  }

  /** Takes a delivery into account; false if the chunk was not asked of this source. */
  boolean delivered(int chunk, int lengthBytes, long now) {
    Flight flight = take(chunk);
    if (flight == null) {
      return false;
    }
    // Times are averaged and not rates: chunks come in bursts, and a burst is no fast source.
    long took = Math.max(1, now - busySince(flight));
    if (patience > 1 && took < patienceNanos(lengthBytes) / 4) {
      patience /= 2;
    }
    if (!flight.planned() || nanosPerByte == 0) {
      roundTripNanos = Math.min(roundTripNanos, now - flight.askedAtNanos());
    }
    double latest = took / (double) lengthBytes;
    nanosPerByte = nanosPerByte == 0 ? latest : LATEST * latest + (1 - LATEST) * nanosPerByte;
    shortestWaitNanos = Math.min(shortestWaitNanos, now - flight.askedAtNanos());
    deliveredAtNanos = now;
    deliveredLately++;
    return true;
  }

  /** Resets the retries after the source has delivered a missing chunk. */
  void restoreRetries() {
    retriesLeft = isPeer() || lied ? 0 : limits.trustedRetries();
  }

  /** The source's timeout for a chunk of this length. */
  long patienceNanos(int lengthBytes) {
    double transfer = 1e9 * lengthBytes / limits.minBytesPerSecond();
    return patience * (limits.chunkTimeout().toNanos() + (long) transfer);
  }

  /**
   * Doubles the timeout after it expired: the partial chunk is lost, so the next try must suffice.
   */
  void ranOutOfTime() {
    patience = Math.min(2 * patience, limits.maxPatience());
  }

  private @Nullable Flight take(int chunk) {
    for (Flight flight : flights) {
      if (flight.chunk() == chunk) {
        flights.remove(flight);
        return flight;
      }
    }
    return null;
  }

  /**
   * The most requests in flight: twice the chunks that the source sends at its rate during the
   * shortest observed wait.
   *
   * @param planned whether the source knows the next chunks before they are requested
   */
  int window(int chunkBytes, boolean planned) {
    if (nanosPerByte == 0) {
      return isPeer() ? FIRST_WINDOW : 1;
    }
    double onTheWay = (planned ? shortestWaitNanos : roundTripNanos) / (nanosPerByte * chunkBytes);
    long most = Math.min(limits.maxWindow(), limits.maxWindowBytes() / chunkBytes);
    return (int) Math.clamp(Math.round(2 * onTheWay), 1, Math.max(1, most));
  }

  /** How long a chunk of that length takes, as far as was measured. */
  double expectedNanos(int chunkBytes) {
    return chunkBytes * nanosPerByte;
  }
}
