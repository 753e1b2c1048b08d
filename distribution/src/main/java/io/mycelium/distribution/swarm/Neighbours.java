package io.mycelium.distribution.swarm;

import io.mycelium.distribution.Backoff;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.swarm.SourceState.Flight;
import io.mycelium.distribution.swarm.SourceState.Phase;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The known sources of a transfer, and the choice of the next one to contact. A peer's reputation
 * enters only through the order in which peers are offered.
 */
final class Neighbours {
  private static final Duration FIRST_RETRY = Duration.ofMillis(200);

  private static final Comparator<SourceState> FASTEST_PEER_FIRST =
      Comparator.<SourceState, SourceKind>comparing(source -> source.kind)
          .thenComparingDouble(SourceState::nanosPerByte)
          .thenComparingInt(source -> source.order);

  private final Map<SourceId, SourceState> sources = new LinkedHashMap<>();
  private final ChunkPicker picker;
  private final TransferLimits limits;
  private final long begunAtNanos;
  private long renewedAtNanos;

  /**
   * When a peer last delivered a chunk, or the transfer's start. Finding new peers does not reset
   * it.
   */
  private long peerGaveAtNanos;

  Neighbours(ChunkPicker picker, TransferLimits limits, long now) {
    this.picker = picker;
    this.limits = limits;
    this.begunAtNanos = now;
    this.renewedAtNanos = now;
    this.peerGaveAtNanos = now;
  }

  Collection<SourceState> all() {
    return sources.values();
  }

  @Nullable SourceState get(SourceId id) {
    return sources.get(id);
  }

  void offered(SourceId id, SourceKind kind, long now) {
    SourceState known = sources.get(id);
    if (known == null) {
      sources.put(id, new SourceState(id, kind, sources.size(), picker.nothing(), limits, now));
    } else if (known.isPeer() && known.phase == Phase.ENDED && !known.lied) {
      known.enter(Phase.OFFERED, now);
      // Move to the back, or peers that never answer could keep the waiting ones out forever.
      sources.remove(id);
      sources.put(id, known);
    }
  }

  /** Offers a dropped source again after a backoff, or ends it if it has no retries left. */
  void retryOrEnd(SourceState source, long now) {
    if (source.retriesLeft == 0) {
      source.enter(Phase.ENDED, now);
      return;
    }
    source.retriesLeft--;
    int used = limits.trustedRetries() - source.retriesLeft;
    Duration pause = new Backoff(FIRST_RETRY, limits.stalledAfter()).after(used + 1L);
    source.enter(Phase.OFFERED, now + pause.toNanos());
  }

  void peerGave(long now) {
    peerGaveAtNanos = now;
  }

  /**
   * Whether peers have delivered nothing for so long that trusted sources no longer wait for them.
   * A new peer does not reset the time, since an attacker can always supply another one.
   */
  boolean peersGiveNothing(long now) {
    return now - peerGaveAtNanos > limits.trustedAfter().toNanos();
  }

  /**
   * The sources that can be asked: those of the zone first, the fastest of them first; trusted ones
   * before all while peers give nothing.
   */
  List<SourceState> ready(long now) {
    boolean trustedFirst = peersGiveNothing(now);
    return sources.values().stream()
        .filter(SourceState::isReady)
        .sorted(
            Comparator.<SourceState, Boolean>comparing(each -> trustedFirst && each.isPeer())
                .thenComparing(FASTEST_PEER_FIRST))
        .toList();
  }

  /** The offered peers that fit into the free neighbour slots. */
  List<SourceState> peersToOpen(long now) {
    return sources.values().stream().anyMatch(each -> each.isPeer() && each.isOffered())
        ? Stream.concat(
                offered(SourceKind.PEER).limit(room(SourceKind.PEER, limits.maxNeighbours(), now)),
                offered(SourceKind.DISTANT_PEER).limit(room(SourceKind.DISTANT_PEER, 1, now)))
            .toList()
        : List.of();
  }

  private Stream<SourceState> offered(SourceKind kind) {
    return sources.values().stream().filter(each -> each.kind == kind && each.isOffered());
  }

  private long room(SourceKind kind, int places, long now) {
    long taken =
        sources.values().stream()
            .filter(each -> each.kind == kind)
            .filter(each -> each.isOpening() || (each.isReady() && keepsItsPlace(each, now)))
            .count();
    return Math.max(0, places - taken);
  }

  /** A peer that has had no useful chunk for a while keeps its connection, but not its slot. */
  private boolean keepsItsPlace(SourceState source, long now) {
    return picker.isOfUse(source) || now - source.newsAtNanos < limits.trustedAfter().toNanos();
  }

  /** Periodically picks the idle peer that delivered least, if another peer waits for a slot. */
  Optional<SourceState> toRenew(long now) {
    if (now - renewedAtNanos < limits.renewEvery().toNanos()) {
      return Optional.empty();
    }
    renewedAtNanos = now;
    boolean full = room(SourceKind.PEER, limits.maxNeighbours(), now) == 0;
    Optional<SourceState> least =
        offered(SourceKind.PEER).findFirst().isPresent() && full
            ? sources.values().stream()
                .filter(each -> each.kind == SourceKind.PEER && each.isReady())
                .filter(each -> each.flights.isEmpty())
                .min(Comparator.comparingInt(each -> each.deliveredLately))
            : Optional.empty();
    sources.values().forEach(each -> each.deliveredLately = 0);
    return least;
  }

  /**
   * Whether the peers that are still downloading are together faster than a complete peer. Sparing
   * that peer then at most doubles the transfer's time.
   */
  boolean canSpare(SourceState whole, int chunkBytes, long now) {
    double others = 0;
    for (SourceState source : sources.values()) {
      if (source.kind == SourceKind.PEER && !source.whole && picker.isOfUse(source)) {
        others += source.bytesPerNano(chunkBytes, now);
      }
    }
    return others > whole.bytesPerNano(chunkBytes, now);
  }

  /**
   * Whether the peers with requests deliver enough together: the configured rate, or half the rate
   * of a trusted source, which may be all that a slow link allows.
   */
  boolean peersGiveEnough(int chunkBytes, long now) {
    double peers =
        sources.values().stream()
            .filter(each -> each.isPeer() && !each.flights.isEmpty())
            .mapToDouble(each -> each.bytesPerNano(chunkBytes, now))
            .sum();
    double trusted =
        sources.values().stream()
            .filter(each -> !each.isPeer() && isKnownLately(each, now))
            .mapToDouble(each -> 1 / each.nanosPerByte())
            .max()
            .orElse(Double.POSITIVE_INFINITY);
    return peers >= Math.min(limits.peersBytesPerSecond() / 1e9, trusted / 2);
  }

  /**
   * Whether a trusted source's measured rate is still valid. The source may have been busy then, so
   * the measurement expires, but the later the older the transfer was, which limits the retests to
   * a few.
   */
  private boolean isKnownLately(SourceState source, long now) {
    long known = source.deliveredAtNanos();
    return source.nanosPerByte() > 0
        && now - known < known - begunAtNanos + limits.trustedKnownFor().toNanos();
  }

  /**
   * The time that a trusted source takes for a chunk. Other nodes wait as long for it, so their new
   * chunks may appear that much later.
   */
  long sourceTakesNanos(int chunkBytes, long now) {
    return (long)
        sources.values().stream()
            .filter(each -> !each.isPeer() && each.isReady())
            .mapToDouble(each -> each.takesNanos(chunkBytes, now))
            .min()
            .orElse(0);
  }

  /** The trusted source to open, if one is wanted. */
  Optional<SourceState> trustedToOpen(int chunkBytes, long now) {
    boolean anyInTime = false;
    boolean anyLate = false;
    for (SourceState source : sources.values()) {
      if (!source.isPeer()
          && source.isOpening()
          && now - source.phaseSinceNanos <= limits.openTimeout().toNanos()) {
        return Optional.empty();
      }
      boolean late = isLate(source, chunkBytes, now);
      anyLate |= late;
      anyInTime |= !source.isPeer() && source.isReady() && !late;
    }
    boolean wanted = (peersSettled(now) && picker.lacksSource(now)) || (anyLate && !anyInTime);
    return wanted
        ? offered(SourceKind.TRUSTED).filter(each -> each.phaseSinceNanos <= now).findFirst()
        : Optional.empty();
  }

  /** Whether no trusted source was asked for a chunk. */
  boolean onlyPeersOwe(int chunk) {
    return sources.values().stream()
        .filter(each -> !each.isPeer())
        .flatMap(each -> each.flights.stream())
        .noneMatch(flight -> flight.chunk() == chunk);
  }

  /** Whether no peer is still connecting that is worth waiting for. */
  boolean peersSettled(long now) {
    if (peersGiveNothing(now)) {
      return true;
    }
    for (SourceState source : sources.values()) {
      if (source.isPeer()
          && source.isOpening()
          && now - source.phaseSinceNanos < limits.trustedAfter().toNanos()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether a source's oldest request is overdue. A trusted source may be behind a slow shared
   * link, or cost money, so the next one is asked only after half of this one's timeout.
   */
  private boolean isLate(SourceState source, int chunkBytes, long now) {
    Flight oldest = source.flights.peekFirst();
    if (oldest == null) {
      return false;
    }
    return source.isPeer()
        ? now - oldest.askedAtNanos() > limits.trustedAfter().toNanos()
        : now - source.busySince(oldest) > source.patienceNanos(chunkBytes) / 2;
  }
}
