package io.mycelium.distribution.source;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.OlderContent;
import io.mycelium.distribution.delta.OlderPieces;
import io.mycelium.distribution.delta.PieceList;
import io.mycelium.distribution.delta.Run;
import io.mycelium.distribution.source.ContentParts.Part;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles chunks from local bytes and the missing parts from a source. Each is compared with its
 * signed digest here; a wrong one is fetched whole, so that the source is not blamed for it.
 */
final class DeltaSession extends AnsweringSession {
  /** The most bytes that are buffered for chunks that were not requested yet. */
  private static final int MAX_AHEAD_BYTES = 16 << 20;

  /**
   * A chunk that lacks more than its length divided by this number is not prefetched, since other
   * sources may deliver it.
   */
  private static final int MIN_PARTS_HERE = 4;

  /**
   * The piece list is read for as long as the longest chunk takes at this rate. The rest of a
   * longer list is read before the next chunk, because a source that delivers nothing for long is
   * dropped.
   */
  private static final int LIST_BYTES_PER_SECOND = 128 << 10;

  /** Assembly stops after this many wrong chunks. */
  private static final int MAX_WRONG_CHUNKS = 3;

  private static final Logger LOG = LoggerFactory.getLogger(DeltaSession.class);

  private final ContentLayout layout;
  private final SourceSession session;
  private final Supplier<List<OlderContent>> opening;
  private final LongSupplier nanos;

  /** The prefetched parts of chunks that are not assembled yet. */
  private final Map<Integer, ByteBuffer> ahead = new HashMap<>();

  /** The chunks that were asked for, fetched ahead, or not worth it. */
  private final BitSet seen = new BitSet();

  /** Whether a chunk has nothing on this node, for those that were looked at. */
  private final Map<Integer, Boolean> isNew = new HashMap<>();

  private List<Integer> upcoming = List.of();
  private volatile boolean closed;
  private volatile @Nullable OlderPieces older;
  private final ByteArrayOutputStream list = new ByteArrayOutputStream();
  private List<OlderContent> contents = List.of();
  private @Nullable ContentParts parts;
  private boolean prepared;
  private int wrongChunks;
  private int reusedBytes;

  DeltaSession(
      ContentLayout layout,
      SourceSession session,
      Supplier<List<OlderContent>> opening,
      LongSupplier nanos) {
    this.layout = layout;
    this.session = session;
    this.opening = opening;
    this.nanos = nanos;
  }

  @Override
  public ChunkSet available() {
    return session.available();
  }

  @Override
  public boolean isSequential() {
    return session.isSequential();
  }

  @Override
  public void prefetch(List<Integer> chunks) {
    upcoming = chunks;
  }

  @Override
  public void fetch(int index, ByteBuffer target) {
    if (!prepared) {
      prepared = isPrepared();
    }
    int begin = target.position();
    List<Run> runs = runs(index);
    reusedBytes = runs.stream().filter(run -> !run.isMissing()).mapToInt(Run::lengthBytes).sum();
    if (reusedBytes > 0 && !isBuilt(index, runs, target)) {
      LOG.info("chunk {} of {} is fetched whole: it can't be built", index, layout.name());
      wrongChunks++;
      reusedBytes = 0;
      target.position(begin);
    }
    if (reusedBytes == 0) {
      session.prefetch(wholeFrom(index));
      session.fetch(index, target);
    }
  }

  /** This chunk and the upcoming ones that are known to be fetched whole as well. */
  private List<Integer> wholeFrom(int index) {
    return Stream.concat(
            Stream.of(index),
            upcoming.stream().filter(chunk -> prepared && chunk != index && isNew(chunk)))
        .toList();
  }

  private boolean isNew(int index) {
    return isNew.computeIfAbsent(index, chunk -> runs(chunk).stream().allMatch(Run::isMissing));
  }

  /** Searches for local pieces; false if the piece list has not been read completely yet. */
  private boolean isPrepared() {
    if (parts == null && layout.contentBytes() >= PieceList.MIN_CONTENT_BYTES) {
      parts = session.parts().orElse(null);
      contents = parts == null ? List.of() : opening.get();
    }
    if (parts == null || contents.isEmpty()) {
      return true;
    }
    long begun = nanos.getAsLong();
    long patience = TimeUnit.SECONDS.toNanos(layout.longestChunkBytes()) / LIST_BYTES_PER_SECOND;
    try {
      if (!parts.readPieces(list, () -> nanos.getAsLong() - begun < patience)) {
        return false;
      }
      if (list.size() > 0) {
        find(PieceList.decode(list.toByteArray(), layout.root(), layout.contentBytes()));
      }
    } catch (SourceException | IllegalArgumentException e) {
      if (closed) {
        return true;
      }
      LOG.warn("{} is fetched whole: its list of pieces: {}", layout.name(), e.getMessage());
    }
    list.reset();
    return true;
  }

  private void find(PieceList wanted) {
    OlderPieces pieces = new OlderPieces(contents, wanted);
    older = pieces;
    if (closed) {
      pieces.close();
    }
    pieces.find(nanos);
  }

  /** Locates the bytes of a chunk; empty if the chunk is to be fetched whole. */
  private List<Run> runs(int index) {
    OlderPieces pieces = older;
    ContentLayout.Span span = layout.span(index);
    return pieces == null || wrongChunks == MAX_WRONG_CHUNKS
        ? List.of()
        : pieces.runs(span.offset(), span.lengthBytes());
  }

  private boolean isBuilt(int index, List<Run> runs, ByteBuffer target) {
    ByteBuffer missing = missing(index, runs);
    ByteBuffer built = target.duplicate();
    int limit = target.limit();
    try {
      for (Run run : runs) {
        target.limit(target.position() + run.lengthBytes());
        if (run.isMissing()) {
          int end = missing.position() + run.lengthBytes();
          target.put(missing.duplicate().limit(end));
          missing.position(end);
        } else if (older != null) {
          older.read(run, target);
        }
      }
      return Digest.of(built).equals(layout.span(index).digest());
    } catch (IOException e) {
      LOG.info("what was found for {} can't be read: {}", layout.name(), e.toString());
      return false;
    } finally {
      target.limit(limit);
    }
  }

  /**
   * Fetches the missing parts of a chunk. The request also covers the missing parts of later
   * chunks, to save round trips, but at most half a chunk of them, to bound its duration.
   */
  private ByteBuffer missing(int index, List<Run> runs) {
    seen.set(index);
    ByteBuffer here = ahead.remove(index);
    if (here != null) {
      return here;
    }
    // Sorted by offset, which servers handle best.
    Map<Integer, List<Part>> wanted = new TreeMap<>(Map.of(index, lacking(runs)));
    int held = ahead.values().stream().mapToInt(ByteBuffer::remaining).sum();
    int room =
        Math.min(layout.longestChunkBytes() / 2, MAX_AHEAD_BYTES - held) - bytesOf(lacking(runs));
    int next = seen.nextClearBit(0);
    while (room > 0 && next < layout.chunkCount()) {
      List<Part> more = lacking(runs(next));
      int bytes = bytesOf(more);
      if (bytes <= layout.span(next).lengthBytes() / MIN_PARTS_HERE) {
        wanted.put(next, more);
        room -= bytes;
      }
      seen.set(next);
      next = seen.nextClearBit(next);
    }
    fetch(wanted);
    return Objects.requireNonNull(ahead.remove(index));
  }

  private void fetch(Map<Integer, List<Part>> wanted) {
    List<Part> all = wanted.values().stream().flatMap(List::stream).toList();
    byte[] bytes = new byte[bytesOf(all)];
    if (parts != null && bytes.length > 0) {
      parts.read(all, bytes);
    }
    int begin = 0;
    for (Map.Entry<Integer, List<Part>> each : wanted.entrySet()) {
      int length = bytesOf(each.getValue());
      ahead.put(each.getKey(), ByteBuffer.wrap(bytes, begin, length));
      begin += length;
    }
  }

  private static int bytesOf(List<Part> parts) {
    return parts.stream().mapToInt(Part::lengthBytes).sum();
  }

  private static List<Part> lacking(List<Run> runs) {
    return runs.stream()
        .filter(Run::isMissing)
        .map(run -> new Part(run.position(), run.lengthBytes()))
        .toList();
  }

  @Override
  public long receivedBytes() {
    return session.receivedBytes();
  }

  @Override
  public int reusedBytes() {
    return reusedBytes;
  }

  @Override
  protected void end() {
    closed = true;
    session.close();
    OlderPieces pieces = older;
    if (pieces != null) {
      pieces.close();
    }
  }
}
