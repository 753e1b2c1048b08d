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
 * The sources of a transfer: which of them are known, and which one is contacted next. What is
 * known of a peer's past enters here, as the order in which peers are offered.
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

  /** When a peer gave a chunk last, or the beginning: new peers alone don't make it later. */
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
      // Behind those that wait: else some that never answer would take turns before them for ever.
      sources.remove(id);
      sources.put(id, known);
    }
  }

  /** Puts a source that was let go back to the known ones, if it may be tried again later. */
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
   * Whether peers have given nothing for so long that they keep no trusted source back any more. Of
   * hostile ones there is always a next one, so the time doesn't begin anew with each.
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

  /** The peers that there is room for. */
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

  /** A peer that has nothing of use for a while keeps its connection, not its place. */
  private boolean keepsItsPlace(SourceState source, long now) {
    return picker.isOfUse(source) || now - source.newsAtNanos < limits.trustedAfter().toNanos();
  }

  /** From time to time the peer that gave least, if another one waits for its place. */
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
   * Whether the peers that fetch the bundle too are together faster than one that has it: without
   * it, a transfer takes twice as long at most.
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
   * Whether the peers that are asked give enough together: what is plenty, or half of what a
   * trusted source gave, which over a slow link is all that can be had.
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
   * Whether it is known what a trusted source can give. It may have had much to do just then: the
   * older the transfer was, the longer that holds, so that it is tried anew a few times at most.
   */
  private boolean isKnownLately(SourceState source, long now) {
    long known = source.deliveredAtNanos();
    return source.nanosPerByte() > 0
        && now - known < known - begunAtNanos + limits.trustedKnownFor().toNanos();
  }

  /**
   * How long a trusted source takes for a chunk. Others wait there as this node does, so as much
   * longer nothing new may turn up.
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

  /** Whether no peer is left that may soon say what it has, and that is worth the wait. */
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
   * Whether a chunk that a source was asked for is overdue. A trusted source may be at the end of a
   * slow line that others share, or cost money: the next one is asked when half the patience with
   * this one is over.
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
