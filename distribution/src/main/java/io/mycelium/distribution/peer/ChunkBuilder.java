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
 * Builds chunks of what this node has and of what a peer gives besides. The peer first says what a
 * chunk is made of; then it is asked for the parts that are not here, or for all of it where little
 * is. Each chunk is compared with its signed digest; one that is not right is asked for whole, so
 * that the peer is not blamed for it.
 *
 * <p>Requests come from any thread, answers from the one that listens.
 */
final class ChunkBuilder {
  /** Of a chunk that is built, at least this part is here. */
  private static final int MIN_PART_HERE = 4;

  /** After so many chunks more of which little was here, for each that was built, no more. */
  private static final int MAX_IN_VAIN = 4;

  /** After so many chunks that were not right, none is built any more. */
  private static final int MAX_WRONG_CHUNKS = 3;

  private static final int NONE = -1;
  private static final Logger LOG = LoggerFactory.getLogger(ChunkBuilder.class);

  /** How it stands with what a peer is to say of a chunk; it is asked once. */
  private enum Outline {
    /** It is on its way. */
    AWAITED,
    /** It may be on its way, and nobody wants the chunk any more. */
    WITHDRAWN,
    /** It has come, and was compared with what is here. */
    HEARD
  }

  private final ContentLayout layout;
  private final OlderIndex older;
  private final Consumer<ByteBuffer> ask;
  private final IntConsumer askWhole;
  private final Map<Integer, Outline> outlines = new ConcurrentHashMap<>();

  /** Where the bytes of the chunks are of which parts were asked for. */
  private final Map<Integer, List<Run>> picked = new HashMap<>();

  private volatile boolean givenUp;
  private int chunksInVain;
  private int goodChunks;
  private int wrongChunks;
  private ByteBuffer bytes = ByteBuffer.allocate(0);
  private int built = NONE;
  private int reusedBytes;

  /**
   * @param older has begun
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

  /** What the peer says of the chunk may be on its way, and leads to nothing then. */
  void withdraw(int chunk) {
    outlines.replace(chunk, Outline.AWAITED, Outline.WITHDRAWN);
  }

  /** Reads what a chunk is made of; true if all of it was here. */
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
    // Only now: that can take long, and nobody may want the chunk any more.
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

  /** Puts what is here between what has come. */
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

  /** Hands on the chunk that was built last; false if it is another, which comes whole. */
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
