package io.mycelium.distribution.swarm;

import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** What a scheduler knows of one source. */
final class SourceState {
  /** Where a source stands. */
  enum Phase {
    /** It is known and was not contacted. */
    OFFERED,
    /** It is being contacted. */
    OPENING,
    /** It said what it has and can be asked. */
    READY,
    /** It failed or lied, or gave way to another. */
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

  /** What must come within the time for a chunk: less is a drip. */
  private static final int PROGRESS_BYTES = 16 << 10;

  /** So that a peer need not wait for the next request; from elsewhere each chunk costs more. */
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

  /** It was of use once, so that it is no new hope when it is found again. */
  boolean wasOfUse;

  /** It gives only what nobody else can. */
  boolean spared;

  boolean lied;
  int retriesLeft;
  long phaseSinceNanos;
  long newsAtNanos;
  int deliveredLately;
  String ending = "";

  private final TransferLimits limits;

  /** How many times the usual it may take for a chunk. */
  private int patience = 1;

  private double nanosPerByte;
  private long shortestWaitNanos = Long.MAX_VALUE;

  /** The same without planned chunks, whose wait can be far below a round trip. */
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
   * Whether it is a peer that was full, or gave way; it is offered again when it is found again.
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

  /** How fast it is, also while it keeps this node waiting; 0 while nothing was measured. */
  double bytesPerNano(int chunkBytes, long now) {
    return nanosPerByte == 0 ? 0 : chunkBytes / takesNanos(chunkBytes, now);
  }

  /** How long it takes for a chunk now, also while it keeps this node waiting; 0 if unknown. */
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

  /** When it gave a chunk last. */
  long deliveredAtNanos() {
    return deliveredAtNanos;
  }

  /** Whether it has taken longer than it may for a chunk, and is not sending either. */
  boolean isOverdue(Flight oldest, int lengthBytes, long now) {
    return now - busySince(oldest) > patienceNanos(lengthBytes)
        && now - receivedAtNanos > limits.chunkTimeout().toNanos();
  }

  /** So many bytes have come in all, those of an unfinished chunk too. */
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

  /** It gave a chunk that was missing, so its earlier failures no longer count. */
  void restoreRetries() {
    retriesLeft = isPeer() || lied ? 0 : limits.trustedRetries();
  }

  /** How long it may take for a chunk of that length. */
  long patienceNanos(int lengthBytes) {
    double transfer = 1e9 * lengthBytes / limits.minBytesPerSecond();
    return patience * (limits.chunkTimeout().toNanos() + (long) transfer);
  }

  /** It took longer. What has come of the chunk is lost, so the next time must suffice. */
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
   * How many chunks it may be asked for at once: twice what is on its way at its rate during the
   * shortest wait that was seen.
   *
   * @param planned whether it knows the next chunks before it is asked for them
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
