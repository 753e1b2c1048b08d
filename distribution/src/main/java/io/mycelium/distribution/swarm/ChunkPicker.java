package io.mycelium.distribution.swarm;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.source.SourceKind;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/**
 * Tracks the missing chunks, their holders and the requests in flight, and picks the next chunk.
 */
final class ChunkPicker {
  /** The empty chunk set of a source that has not reported yet; never changed. */
  private final long[] nothing;

  private final long[] missing;

  /** The missing chunks that nobody was asked for. */
  private final long[] open;

  private final byte[] copiesOnTheWay;
  private final short[] peers;
  private final short[] distant;
  private final short[] trusted;
  private final long salt;
  private final TurnClock clock;
  private final int chunkBytes;
  private SourceTurns turns = SourceTurns.alone();

  private int missingCount;

  /** The number of sources in use that have reported their chunks. */
  private int connected;

  /** How many peers had everything from the beginning. */
  private int wholePeers;

  /** When a chunk that only the complete peers had last arrived, here or at another peer. */
  private long spreadAtNanos;

  /**
   * A picker for the missing chunks.
   *
   * @param chunkBytes how long a chunk is at most
   */
  ChunkPicker(ChunkSet missing, int chunkBytes, TurnClock clock, RandomGenerator random, long now) {
    this.nothing = Bits.none(missing.size());
    this.missing = Bits.of(missing);
    this.open = this.missing.clone();
    this.copiesOnTheWay = new byte[missing.size()];
    this.peers = new short[missing.size()];
    this.distant = new short[missing.size()];
    this.trusted = new short[missing.size()];
    this.missingCount = missing.count();
    this.chunkBytes = chunkBytes;
    this.clock = clock;
    // Without it all nodes that start together would ask for the same chunks in the same order.
    this.salt = random.nextLong();
    this.spreadAtNanos = now;
  }

  long[] nothing() {
    return nothing;
  }

  void takeTurns(SourceTurns now) {
    turns = now;
  }

  boolean isMissing(int chunk) {
    return Bits.has(missing, chunk);
  }

  int missingCount() {
    return missingCount;
  }

  /** Whether every missing chunk has been requested. */
  boolean isAllAsked() {
    return Bits.isEmpty(open);
  }

  void arrived(int chunk, long now) {
    // Chunks that this node fetched in place of other nodes say nothing about their progress.
    if (!hasPeer(chunk) && turns.of(chunk) == 0) {
      clock.brought(now);
    }
    if (!hasSpread(chunk)) {
      spreadAtNanos = now;
    }
    Bits.clear(missing, chunk);
    Bits.clear(open, chunk);
    missingCount--;
  }

  void asked(int chunk) {
    copiesOnTheWay[chunk]++;
    Bits.clear(open, chunk);
  }

  void answered(int chunk) {
    copiesOnTheWay[chunk]--;
    if (copiesOnTheWay[chunk] == 0 && isMissing(chunk)) {
      Bits.set(open, chunk);
    }
  }

  boolean isOnTheWay(int chunk) {
    return copiesOnTheWay[chunk] > 0;
  }

  boolean isOnTheWayOnce(int chunk) {
    return copiesOnTheWay[chunk] == 1;
  }

  /** A source has these chunks as well. */
  @SuppressWarnings("ReferenceEquality")
  void gained(SourceState source, ChunkSet chunks, long now) {
    short[] holders = holders(source.kind);
    if (source.chunks == nothing) {
      source.chunks = nothing.clone();
      connected++;
      source.whole = source.kind == SourceKind.PEER && chunks.count() == chunks.size();
      wholePeers += source.whole ? 1 : 0;
    }
    for (int chunk = chunks.next(0); chunk >= 0; chunk = chunks.next(chunk + 1)) {
      if (!Bits.has(source.chunks, chunk)) {
        if (source.isPeer() && !hasPeer(chunk)) {
          clock.turnedUp(now);
        }
        if (source.kind == SourceKind.PEER && !source.whole && !hasSpread(chunk)) {
          spreadAtNanos = now;
        }
        Bits.set(source.chunks, chunk);
        holders[chunk]++;
      }
    }
  }

  /** A source is not asked any more. */
  @SuppressWarnings("ReferenceEquality")
  void lost(SourceState source) {
    connected -= source.chunks == nothing ? 0 : 1;
    short[] holders = holders(source.kind);
    for (int chunk = 0; chunk < holders.length; chunk++) {
      holders[chunk] -= (short) (Bits.has(source.chunks, chunk) ? 1 : 0);
    }
    source.chunks = nothing;
    wholePeers -= source.whole ? 1 : 0;
    source.whole = false;
  }

  private short[] holders(SourceKind kind) {
    return switch (kind) {
      case PEER -> peers;
      case DISTANT_PEER -> distant;
      case TRUSTED -> trusted;
    };
  }

  private boolean hasPeer(int chunk) {
    return peers[chunk] + distant[chunk] > 0;
  }

  /** Whether a peer has the chunk that did not have everything from the beginning. */
  private boolean hasSpread(int chunk) {
    return peers[chunk] > wholePeers;
  }

  /** Whether the source has something that is missing. */
  boolean isOfUse(SourceState source) {
    return Bits.intersect(missing, source.chunks);
  }

  /** Whether this node has to bring a chunk from a trusted source and knows none that has it. */
  boolean lacksSource(long now) {
    for (int chunk = Bits.next(missing, 0); chunk >= 0; chunk = Bits.next(missing, chunk + 1)) {
      if (trusted[chunk] == 0 && mayAsk(SourceKind.TRUSTED, chunk, now)) {
        return true;
      }
    }
    return false;
  }

  /**
   * The chunk to request from a source, or -1. Among the unrequested chunks it is the rarest, with
   * ties going to those that this node has the turn to fetch; for a sequential source it is the
   * first.
   */
  int next(SourceState source, long now) {
    int best = -1;
    long preferred = Long.MAX_VALUE;
    boolean inOrder = isPlanned(source);
    for (int word = 0; word < open.length; word++) {
      for (long left = open[word] & source.chunks[word]; left != 0; left &= left - 1) {
        int chunk = (word << 6) + Long.numberOfTrailingZeros(left);
        if (!mayAsk(source.kind, chunk, now) || (source.spared && !isNeeded(source, chunk, now))) {
          continue;
        }
        if (source.sequential) {
          return chunk;
        }
        long preference =
            inOrder ? Math.floorMod(chunk - start(), peers.length) : preference(chunk);
        if (preference < preferred) {
          preferred = preference;
          best = chunk;
        }
      }
    }
    return best;
  }

  /**
   * Whether this node takes everything from one source. It then goes through the chunks in order,
   * so that a web server can send long ranges.
   */
  private boolean isAlone() {
    return connected == 1 && turns.isAlone();
  }

  /** Whether a source is asked in that order, and is told so in advance. */
  boolean isPlanned(SourceState source) {
    return !source.isPeer() && isAlone();
  }

  /** The first chunk of that order; it differs among nodes that don't know of each other yet. */
  private int start() {
    return Math.floorMod(salt, peers.length);
  }

  /**
   * The open chunks in the order in which the only source will be asked; none if there are more.
   */
  void forEachPlanned(IntConsumer action) {
    for (int i = 0; i < peers.length && isAlone(); i++) {
      int chunk = (start() + i) % peers.length;
      if (Bits.has(open, chunk)) {
        action.accept(chunk);
      }
    }
  }

  /**
   * Whether a chunk may be requested from a source of this kind. While peers deliver enough, only
   * chunks that no usable peer in the zone has come from outside, fetched by the node whose turn it
   * is. The following nodes wait for the {@link TurnClock}.
   */
  private boolean mayAsk(SourceKind kind, int chunk, long now) {
    if (kind == SourceKind.PEER) {
      return true;
    }
    boolean nearer = peers[chunk] > 0 || (kind == SourceKind.TRUSTED && distant[chunk] > 0);
    return !(nearer && clock.peersSuffice()) && clock.hasCome(turns.of(chunk), now);
  }

  /**
   * Whether a spared peer is asked for a chunk anyway: the chunk has not spread, and it is this
   * node's turn. Other nodes wait until no chunk has spread for as long as that peer takes for one.
   */
  private boolean isNeeded(SourceState source, int chunk, long now) {
    return !hasSpread(chunk)
        && (turns.of(chunk) == 0 || now - spreadAtNanos > source.expectedNanos(chunkBytes));
  }

  /** The rank of a chunk; lower ones are requested first. */
  private long preference(int chunk) {
    long holders = (long) peers[chunk] + distant[chunk] + trusted[chunk];
    long tie = SourceTurns.mix(salt + chunk) >>> 32;
    return holders << 40 | (long) turns.of(chunk) << 32 | tie;
  }
}
