package io.mycelium.distribution.swarm;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SourceState.Flight;
import io.mycelium.distribution.swarm.SourceState.Phase;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A state machine that decides which source is asked for which chunk of one download. It takes
 * facts and the time and returns effects. It has no clock, thread or I/O, and is not thread-safe.
 *
 * <p>Peers are asked first, several at once. Each chunk comes whole from one peer, so a bad chunk
 * identifies its sender. Only chunks that no usable peer in the zone has come from outside it, and
 * {@link SourceTurns} says which node fetches them. Likewise, while other peers are fast enough, a
 * peer with the whole bundle is asked only for chunks that no other has. Once all chunks are
 * requested, an idle source gets a duplicate (hedged) request for an overdue one.
 *
 * <p>INVARIANT: while chunks are missing, a request is in flight, a source is being opened, a
 * timeout is pending, or the transfer has failed. Ticks advance the time.
 */
public final class TransferScheduler {
  /** The grace period is the time taken to request all chunks, divided by this number. */
  private static final int GRACE_PART = 10;

  /** The grace period is at most the stall timeout divided by this number. */
  private static final int MAX_GRACE_PART = 4;

  private final ContentLayout layout;
  private final TransferLimits limits;
  private final TurnClock clock;
  private final ChunkPicker picker;
  private final Neighbours neighbours;
  private final List<TransferEffect> effects = new ArrayList<>();
  private final int longestChunkBytes;
  private final long begunAtNanos;

  /** The time taken to request all chunks; -1 until then. Set once, so no peer can extend it. */
  private long untilEndgameNanos = -1;

  /** When a source last became ready, announced chunks or delivered a missing one. */
  private long progressAtNanos;

  /** When a missing chunk last arrived, or a source with one first became ready. */
  private long usefulAtNanos;

  private boolean finished;

  /**
   * Creates a scheduler for the missing chunks of a bundle.
   *
   * @param random breaks ties between equally rare chunks
   */
  public TransferScheduler(
      ContentLayout layout,
      ChunkSet missing,
      TransferLimits limits,
      RandomGenerator random,
      long nowNanos) {
    this.layout = layout;
    this.limits = limits;
    this.longestChunkBytes = layout.longestChunkBytes();
    this.clock = new TurnClock(limits, longestChunkBytes, nowNanos);
    this.picker = new ChunkPicker(missing, longestChunkBytes, clock, random, nowNanos);
    this.neighbours = new Neighbours(picker, limits, nowNanos);
    this.progressAtNanos = nowNanos;
    this.usefulAtNanos = nowNanos;
    this.begunAtNanos = nowNanos;
  }

  /**
   * Applies a fact and returns the effects to execute now.
   *
   * @param now monotonic nanoseconds, never less than before
   */
  public List<TransferEffect> on(TransferFact fact, long now) {
    if (finished) {
      return List.of();
    }
    effects.clear();
    switch (fact) {
      case TransferFact.Offered(SourceId id, SourceKind kind) -> neighbours.offered(id, kind, now);
      case TransferFact.Ready(SourceId id, ChunkSet chunks, boolean sequential) ->
          ready(id, chunks, sequential, now);
      case TransferFact.Gained(SourceId id, ChunkSet chunks) -> gained(id, chunks, now);
      case TransferFact.Turns(SourceTurns turns) -> picker.takeTurns(turns);
      case TransferFact.Verified(SourceId id, int chunk) -> verified(id, chunk, now);
      case TransferFact.Bad(SourceId id, int chunk) -> bad(id, chunk, now);
      case TransferFact.Failed(SourceId id, String reason) -> failed(id, reason, now);
      case TransferFact.Receiving(SourceId id, long bytes) -> receiving(id, bytes, now);
      case TransferFact.Tick() -> dropOverdue(now);
    }
    if (picker.missingCount() == 0) {
      finish(new TransferEffect.Done());
    } else if (!waitsForTheNextTick(fact)) {
      review(now);
    }
    return effects.isEmpty() ? List.of() : List.copyOf(effects);
  }

  /**
   * The chunks that a trusted source was asked for, then those that it will be asked for if no
   * other source turns up, in order. Empty for a peer.
   */
  public List<Integer> upcoming(SourceId id) {
    SourceState source = neighbours.get(id);
    if (source == null || source.isPeer()) {
      return List.of();
    }
    List<Integer> chunks = new ArrayList<>();
    source.flights.forEach(flight -> chunks.add(flight.chunk()));
    picker.forEachPlanned(chunks::add);
    return chunks;
  }

  /** Whether the review can wait for a tick: a source with free capacity was already asked. */
  private static boolean waitsForTheNextTick(TransferFact fact) {
    return fact instanceof TransferFact.Gained
        || fact instanceof TransferFact.Receiving
        || fact instanceof TransferFact.Verified
        || fact instanceof TransferFact.Offered
        || fact instanceof TransferFact.Turns;
  }

  private void ready(SourceId id, ChunkSet chunks, boolean sequential, long now) {
    SourceState source = neighbours.get(id);
    if (source == null || !source.isOpening()) {
      return;
    }
    if (chunks.size() != layout.chunkCount()) {
      String reason =
          "it counts %d chunks, the manifest %d".formatted(chunks.size(), layout.chunkCount());
      release(source, reason);
      source.enter(Phase.ENDED, now);
      return;
    }
    source.enter(Phase.READY, now);
    source.sequential = sequential;
    picker.gained(source, chunks, now);
    progressAtNanos = now;
    if (!source.wasOfUse && picker.isOfUse(source)) {
      source.wasOfUse = true;
      usefulAtNanos = now;
    }
  }

  private void gained(SourceId id, ChunkSet chunks, long now) {
    SourceState source = neighbours.get(id);
    if (source != null && source.isReady() && chunks.size() == layout.chunkCount()) {
      picker.gained(source, chunks, now);
      source.newsAtNanos = now;
      progressAtNanos = now;
      fillWindow(source, now);
    }
  }

  private void receiving(SourceId id, long bytes, long now) {
    SourceState source = neighbours.get(id);
    if (source != null) {
      source.received(bytes, now);
    }
  }

  private void verified(SourceId id, int chunk, long now) {
    SourceState source = neighbours.get(id);
    if (source != null && source.delivered(chunk, layout.span(chunk).lengthBytes(), now)) {
      picker.answered(chunk);
    }
    if (picker.isMissing(chunk)) {
      picker.arrived(chunk, now);
      progressAtNanos = now;
      usefulAtNanos = now;
      if (source != null) {
        source.restoreRetries();
      }
      if (source != null && source.isPeer()) {
        neighbours.peerGave(now);
        clock.peerGave(now);
      }
      withdraw(chunk);
    }
    if (source != null && source.isReady()) {
      fillWindow(source, now);
    }
  }

  /** Cancels the duplicate requests for a chunk that has arrived. */
  private void withdraw(int chunk) {
    if (picker.isOnTheWay(chunk)) {
      for (SourceState source : neighbours.all()) {
        if (source.flights.removeIf(flight -> flight.chunk() == chunk)) {
          picker.answered(chunk);
          effects.add(new TransferEffect.Withdraw(source.id, chunk));
        }
      }
    }
  }

  private void bad(SourceId id, int chunk, long now) {
    SourceState source = neighbours.get(id);
    if (source != null) {
      source.retriesLeft = 0;
      source.lied = true;
      drop(source, "sent bytes for chunk %d that do not match the manifest".formatted(chunk), now);
    }
  }

  private void failed(SourceId id, String reason, long now) {
    SourceState source = neighbours.get(id);
    if (source != null) {
      drop(source, reason, now);
    }
  }

  /** Disconnects a source, permanently unless it may be retried. */
  private void drop(SourceState source, String reason, long now) {
    if (source.isReady() || source.isOpening()) {
      release(source, reason);
      neighbours.retryOrEnd(source, now);
    }
  }

  private void release(SourceState source, String reason) {
    source.flights.forEach(flight -> picker.answered(flight.chunk()));
    source.flights.clear();
    source.ending = reason;
    picker.lost(source);
    effects.add(new TransferEffect.Cancel(source.id, reason));
  }

  private void dropOverdue(long now) {
    for (SourceState source : neighbours.all()) {
      Flight oldest = source.flights.peekFirst();
      Duration timeout = source.isPeer() ? limits.openTimeout() : limits.trustedOpenTimeout();
      if (source.isOpening() && now - source.phaseSinceNanos > timeout.toNanos()) {
        drop(source, "did not answer within %s".formatted(timeout), now);
      } else if (oldest != null) {
        int length = layout.span(oldest.chunk()).lengthBytes();
        if (source.isOverdue(oldest, length, now)) {
          Duration patience = Duration.ofNanos(source.patienceNanos(length));
          source.ranOutOfTime();
          String reason =
              "did not deliver chunk %d within %s"
                  .formatted(oldest.chunk(), patience.truncatedTo(ChronoUnit.MILLIS));
          drop(source, reason, now);
        }
      }
    }
  }

  /** Reviews all sources: opens new ones, requests more chunks, and fails a stuck transfer. */
  private void review(long now) {
    clock.review(
        neighbours.peersGiveEnough(longestChunkBytes, now),
        neighbours.sourceTakesNanos(longestChunkBytes, now),
        now);
    neighbours.toRenew(now).ifPresent(source -> drop(source, "", now));
    neighbours.peersToOpen(now).forEach(source -> open(source, now));
    neighbours.trustedToOpen(longestChunkBytes, now).ifPresent(source -> open(source, now));
    List<SourceState> ready = neighbours.ready(now);
    boolean settled = neighbours.peersSettled(now);
    for (SourceState source : ready) {
      if (source.isPeer() || settled) {
        fillWindow(source, now);
      }
    }
    if (picker.isAllAsked()) {
      if (untilEndgameNanos < 0) {
        untilEndgameNanos = now - begunAtNanos;
      }
      ready.stream().filter(each -> each.flights.isEmpty()).forEach(idle -> hedge(idle, now));
    }
    failIfStuck(now);
  }

  private void open(SourceState source, long now) {
    source.enter(Phase.OPENING, now);
    effects.add(new TransferEffect.Open(source.id));
  }

  private void fillWindow(SourceState source, long now) {
    int window = source.window(longestChunkBytes, picker.isPlanned(source));
    source.spared = source.whole && neighbours.canSpare(source, longestChunkBytes, now);
    while (source.flights.size() < window) {
      int chunk = picker.next(source, now);
      if (chunk < 0) {
        return;
      }
      request(source, chunk, now);
    }
  }

  private void request(SourceState source, int chunk, long now) {
    picker.asked(chunk);
    source.flights.addLast(new Flight(chunk, now, picker.isPlanned(source)));
    effects.add(new TransferEffect.Request(source.id, chunk));
  }

  /** Asks an idle source for the chunk that is longest overdue elsewhere. */
  private void hedge(SourceState idle, long now) {
    Flight oldest = null;
    for (SourceState source : neighbours.all()) {
      for (Flight flight : source.flights) {
        if ((oldest == null || flight.askedAtNanos() < oldest.askedAtNanos())
            && Bits.has(idle.chunks, flight.chunk())
            && picker.isMissing(flight.chunk())
            && mayHedge(idle, source, flight, now)) {
          oldest = flight;
        }
      }
    }
    if (oldest != null) {
      request(idle, oldest.chunk(), now);
    }
  }

  /**
   * Whether a request in flight may be duplicated to an idle source: only after a delay, and only
   * once. A trusted source is not asked while the peer keeps its usual pace and the peers together
   * are fast enough. While peers deliver nothing, a trusted source is asked at once for a chunk
   * requested only from peers, even from two, or they could pass the request among themselves for
   * long. In both cases a trusted source first waits for {@link #isInGrace the grace period}.
   */
  private boolean mayHedge(SourceState idle, SourceState owner, Flight flight, long now) {
    if (!idle.isPeer() && owner.isPeer() && isInGrace(now)) {
      return false;
    }
    int chunk = flight.chunk();
    if (!idle.isPeer() && neighbours.peersGiveNothing(now) && neighbours.onlyPeersOwe(chunk)) {
      return true;
    }
    boolean isInTime = owner.isPeer() && owner.isInTime(longestChunkBytes, now);
    if (!idle.isPeer() && isInTime && clock.peersSuffice()) {
      return false;
    }
    long patience = idle.isPeer() ? limits.hedgeAfter().toNanos() : limits.trustedAfter().toNanos();
    double expected = idle.expectedNanos(layout.span(chunk).lengthBytes());
    return picker.isOnTheWayOnce(chunk)
        && now - flight.askedAtNanos() > Math.max(patience, (long) (2 * expected));
  }

  /**
   * Whether requests to peers are not yet hedged to trusted sources. Otherwise, on slow links, each
   * node would fetch its last dozen chunks from a trusted source too, to save a few percent.
   */
  private boolean isInGrace(long now) {
    long grace =
        Math.min(untilEndgameNanos / GRACE_PART, limits.stalledAfter().toNanos() / MAX_GRACE_PART);
    return now - begunAtNanos - untilEndgameNanos < grace;
  }

  private void failIfStuck(long now) {
    // Busy or useless sources are rediscovered repeatedly, so finding one is not progress.
    boolean stalled = now - usefulAtNanos >= limits.stalledAfter().toNanos();
    if (stalled || neighbours.all().stream().noneMatch(source -> mayGive(source, now))) {
      Map<SourceId, String> reasons = new LinkedHashMap<>();
      neighbours.all().forEach(source -> reasons.put(source.id, whyNot(source)));
      finish(new TransferEffect.Failed(picker.missingCount(), reasons));
    }
  }

  private boolean mayGive(SourceState source, long now) {
    boolean maybeLater = source.isOffered() || source.isOpening() || source.mayHavePlaceLater(now);
    boolean mayGain = now - progressAtNanos < limits.starvedAfter().toNanos();
    boolean hasSome = source.isReady() && (mayGain || picker.isOfUse(source));
    return maybeLater || hasSome || !source.flights.isEmpty();
  }

  private String whyNot(SourceState source) {
    if (source.isReady()) {
      return "has %d of %d chunks and %s"
          .formatted(
              Bits.count(source.chunks),
              layout.chunkCount(),
              picker.isOfUse(source) ? "sent none of the missing ones" : "received no more");
    }
    return source.ending.isEmpty() ? "was busy" : source.ending;
  }

  private void finish(TransferEffect last) {
    finished = true;
    for (SourceState source : neighbours.all()) {
      if (source.isReady() || source.isOpening()) {
        effects.add(new TransferEffect.Cancel(source.id, ""));
      }
    }
    effects.add(last);
  }
}
