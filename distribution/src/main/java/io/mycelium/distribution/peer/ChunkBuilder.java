package io.mycelium.distribution.peer;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.delta.PieceList;
import io.mycelium.distribution.delta.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles chunks from local bytes and the missing parts from a peer. The peer first sends a
 * chunk's piece list. It is then asked for the missing parts, or for the whole chunk if little of
 * it is local. Each assembled chunk is compared with its signed digest; a wrong one is requested
 * whole, so that the peer is not blamed for it.
 *
 * <p>Requests come from any thread, and answers from the reading thread.
 */
final class ChunkBuilder {
  /** A chunk is assembled only if at least its length divided by this number is local. */
  private static final int MIN_PART_HERE = 4;

  /** Assembly stops after this many mostly missing chunks, plus as many for each assembled one. */
  private static final int MAX_IN_VAIN = 4;

  /** Assembly stops after this many wrong chunks. */
  private static final int MAX_WRONG_CHUNKS = 3;

  private static final int NONE = -1;
  private static final Logger LOG = LoggerFactory.getLogger(ChunkBuilder.class);

  /** The state of a chunk's piece list, which is requested once. */
  private enum Outline {
    /** The list was requested and has not arrived. */
    AWAITED,
    /** The list may still arrive, but the chunk's request was withdrawn. */
    WITHDRAWN,
    /** The list has arrived, and was matched against the local content. */
    HEARD
  }

  private final ContentLayout layout;
  private final OlderIndex older;
  private final Consumer<ByteBuffer> ask;
  private final IntConsumer askWhole;
  private final Map<Integer, Outline> outlines = new ConcurrentHashMap<>();

  /** The runs of each chunk whose missing parts were requested. */
  private final Map<Integer, List<Run>> picked = new HashMap<>();

  private volatile boolean givenUp;
  private int chunksInVain;
  private int goodChunks;
  private int wrongChunks;
  private ByteBuffer bytes = ByteBuffer.allocate(0);
  private int built = NONE;
  private int reusedBytes;

  /**
   * @param older an index whose search has begun
   * @param ask sends a frame to the peer; must not block
   * @param askWhole asks it for a whole chunk
   */
  ChunkBuilder(
      ContentLayout layout, OlderIndex older, Consumer<ByteBuffer> ask, IntConsumer askWhole) {
    this.layout = layout;
    this.older = older;
    this.ask = ask;
    this.askWhole = askWhole;
  }

  void request(int chunk) {
    if (givenUp || outlines.putIfAbsent(chunk, Outline.AWAITED) != null) {
      askWhole.accept(chunk);
    } else {
      ask.accept(Frame.describe(chunk));
    }
  }

  /** Withdraws a request. The chunk's piece list may still arrive, and is then ignored. */
  void withdraw(int chunk) {
    outlines.replace(chunk, Outline.AWAITED, Outline.WITHDRAWN);
  }

  /** Reads a chunk's piece list; true if all of its pieces were local. */
  boolean hear(Wire open, int chunk, int bodyBytes) throws IOException {
    Outline before = outlines.get(chunk);
    if (before == null || before == Outline.HEARD) {
      throw new ProtocolException(
          "it describes chunk %d, for which it was not asked".formatted(chunk));
    }
    int length = layout.span(chunk).lengthBytes();
    int most = PieceList.maxEntriesBytes(length, older.cutting());
    if (bodyBytes < 1 || bodyBytes > most) {
      throw new ProtocolException(
          "it describes chunk %d in %d bytes; %d is the limit".formatted(chunk, bodyBytes, most));
    }
    ByteBuffer entries = Frame.readFully(open, ByteBuffer.allocate(bodyBytes));
    PieceList pieces;
    try {
      pieces = PieceList.ofEntries(entries, length, older.cutting());
    } catch (IllegalArgumentException e) {
      throw new ProtocolException("of chunk %d it says: %s".formatted(chunk, e.getMessage()));
    }
    List<Run> runs = before == Outline.AWAITED ? older.runs(pieces) : List.of();
    // Checked only now: the lookup can be slow, and the request may have been withdrawn meanwhile.
    return outlines.put(chunk, Outline.HEARD) == Outline.AWAITED && isHere(open, chunk, runs);
  }

  private boolean isHere(Wire open, int chunk, List<Run> runs) throws IOException {
    List<Run> missing = runs.stream().filter(Run::isMissing).toList();
    int length = layout.span(chunk).lengthBytes();
    if (wrongChunks >= MAX_WRONG_CHUNKS
        || missing.size() > Frame.MAX_PARTS
        || length - bytesOf(missing) < length / MIN_PART_HERE) {
      chunksInVain++;
      givenUp |= chunksInVain >= MAX_IN_VAIN * (1 + goodChunks);
      askWhole.accept(chunk);
      return false;
    }
    if (missing.isEmpty()) {
      return isBuilt(open, chunk, runs);
    }
    picked.put(chunk, runs);
    ask.accept(Frame.pick(chunk, missing));
    return false;
  }

  /** Reads the parts of a chunk that were asked for; true if it could be built with them. */
  boolean take(Wire open, int chunk, int bodyBytes) throws IOException {
    List<Run> runs = picked.remove(chunk);
    if (runs == null) {
      throw new ProtocolException(
          "it sends parts of chunk %d, for which it was not asked".formatted(chunk));
    }
    int expected = bytesOf(runs.stream().filter(Run::isMissing).toList());
    if (bodyBytes != expected) {
      throw new ProtocolException(
          "%d bytes as parts of chunk %d, not %d".formatted(bodyBytes, chunk, expected));
    }
    return isBuilt(open, chunk, runs);
  }

  private boolean isBuilt(Wire open, int chunk, List<Run> runs) throws IOException {
    if (bytes.capacity() == 0) {
      bytes = ByteBuffer.allocate(layout.longestChunkBytes());
    }
    ContentLayout.Span span = layout.span(chunk);
    bytes.clear();
    for (Run run : runs) {
      bytes.limit(bytes.position() + run.lengthBytes());
      if (run.isMissing()) {
        PeerAnswers.fill(open, bytes);
      } else {
        bytes.position(bytes.limit());
      }
    }
    bytes.flip();
    if (isFilled(runs) && Digest.of(bytes.duplicate()).equals(span.digest())) {
      built = chunk;
      goodChunks++;
      reusedBytes = bytesOf(runs.stream().filter(run -> !run.isMissing()).toList());
      return true;
    }
    LOG.info("chunk {} of {} is fetched whole: it can't be built", chunk, layout.name());
    wrongChunks++;
    givenUp |= wrongChunks >= MAX_WRONG_CHUNKS;
    askWhole.accept(chunk);
    return false;
  }

  /** Fills the gaps between the received parts with local bytes. */
  private boolean isFilled(List<Run> runs) {
    int at = 0;
    try {
      for (Run run : runs) {
        if (!run.isMissing()) {
          older.read(run, bytes.slice(at, run.lengthBytes()));
        }
        at += run.lengthBytes();
      }
      return true;
    } catch (IOException e) {
      LOG.info("what was found for {} can't be read: {}", layout.name(), e.toString());
      return false;
    }
  }

  private static int bytesOf(List<Run> runs) {
    return runs.stream().mapToInt(Run::lengthBytes).sum();
  }

  /** Copies the chunk that was assembled last; false for another chunk, which arrives whole. */
  boolean give(int chunk, ByteBuffer target) {
    if (built != chunk) {
      reusedBytes = 0;
      return false;
    }
    built = NONE;
    target.put(bytes);
    return true;
  }

  /** How many bytes of the chunk that was taken last were here before. */
  int reusedBytes() {
    return reusedBytes;
  }
}
