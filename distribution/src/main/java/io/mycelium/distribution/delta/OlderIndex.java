package io.mycelium.distribution.delta;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An index of the pieces in older contents, for a download whose sources list the pieces of each
 * chunk. The index is built once, when the first source may need it. Thread-safe.
 */
public final class OlderIndex implements AutoCloseable {
  /**
   * The time limit for indexing. The first chunks wait for the index, and must arrive before the
   * download falls back to trusted sources for lack of progress from peers.
   */
  static final Duration MAX_SEARCH = Duration.ofSeconds(1);

  /** The most bytes to index, as a multiple of the new content's length, to bound the cost. */
  private static final int MAX_TIMES_AS_LONG = 2;

  /** How many pieces are remembered, in 16 MiB of memory. */
  private static final int MAX_PIECES = 1 << 19;

  /** The bits of a position; the number of its content is stored in the higher bits. */
  private static final int POSITION_BITS = 40;

  private static final long MAX_POSITION = (1L << POSITION_BITS) - 1;

  private final long contentBytes;
  private final Supplier<List<OlderContent>> opening;
  private final LongSupplier nanos;
  private final FastCdc cutting;
  private @Nullable Found found;
  private boolean closed;

  /** The older contents, their table of pieces, and the search that fills it. */
  private record Found(OlderContents contents, PlaceTable places, CompletableFuture<Void> search) {}

  /**
   * Nothing is opened yet.
   *
   * @param contentBytes how long the new content is
   * @param opening opens the older contents that may have bytes of it, the most promising first
   * @param nanos a monotonic clock in nanoseconds
   */
  public OlderIndex(long contentBytes, Supplier<List<OlderContent>> opening, LongSupplier nanos) {
    this.contentBytes = contentBytes;
    this.opening = opening;
    this.nanos = nanos;
    this.cutting = FastCdc.forContent(contentBytes);
  }

  /** Starts indexing unless it has started; false if there is no usable older content. */
  public synchronized boolean begin() {
    if (found == null && !closed && contentBytes >= PieceList.MIN_CONTENT_BYTES) {
      found = search(new OlderContents(opening.get()));
    }
    return found != null && !found.contents().isEmpty();
  }

  private Found search(OlderContents contents) {
    if (contents.isEmpty()) {
      return new Found(contents, new PlaceTable(0), CompletableFuture.completedFuture(null));
    }
    long maxBytes = Math.min(MAX_TIMES_AS_LONG * contentBytes, OlderPieces.MAX_SEARCHED_BYTES);
    PlaceTable places =
        new PlaceTable((int) Math.min(MAX_PIECES, maxBytes >> cutting.averageBits()));
    return new Found(
        contents,
        places,
        contents.look(
            (number, content, bytes, goesOn) -> look(places, number, content, bytes, goesOn),
            maxBytes,
            MAX_SEARCH,
            nanos));
  }

  private long look(
      PlaceTable places, int number, ContentReader content, long maxBytes, BooleanSupplier goesOn)
      throws IOException {
    Window window = new Window(content, maxBytes);
    while (!places.isFull() && window.hasNext() && goesOn.getAsBoolean()) {
      int end = cutting.cut(window.bytes(), window.begin(), window.end());
      places.put(
          PieceList.key(window.bytes(), window.begin(), end),
          ((long) number << POSITION_BITS) | window.position());
      window.skip(end - window.begin());
    }
    return window.position();
  }

  /** The cutting to use for a chunk, so that its pieces can be found in this index. */
  public FastCdc cutting() {
    return cutting;
  }

  /**
   * Locates the bytes of a chunk, in order and without gaps; missing bytes have their position in
   * the chunk. Waits until indexing has ended.
   */
  public List<Run> runs(PieceList chunk) {
    Found here = begun();
    here.search().join();
    long[] places = new long[chunk.count()];
    Arrays.setAll(places, piece -> here.places().get(chunk.key(piece)));
    // Chunk boundaries cut pieces at arbitrary points. The neighbours of a piece that was found are
    // usually its neighbours in the older content too.
    for (int i = 1; i < places.length; i++) {
      if (places[i] == PlaceTable.NOWHERE && places[i - 1] != PlaceTable.NOWHERE) {
        places[i] = beside(here, places[i - 1], chunk.lengthBytes(i - 1), chunk.key(i));
      }
    }
    for (int i = places.length - 2; i >= 0; i--) {
      if (places[i] == PlaceTable.NOWHERE && places[i + 1] != PlaceTable.NOWHERE) {
        places[i] = beside(here, places[i + 1], -chunk.lengthBytes(i), chunk.key(i));
      }
    }
    return runs(chunk, places);
  }

  private static List<Run> runs(PieceList chunk, long[] places) {
    List<Run> runs = new ArrayList<>();
    for (int i = 0; i < places.length; i++) {
      int length = chunk.lengthBytes(i);
      Run.append(
          runs,
          places[i] == PlaceTable.NOWHERE
              ? new Run(Run.NOWHERE, chunk.offset(i), length)
              : new Run((int) (places[i] >>> POSITION_BITS), places[i] & MAX_POSITION, length));
    }
    return runs;
  }

  /** The place at this distance from another, if the piece with that key is there. */
  private static long beside(Found here, long place, int bytesBehind, long key) {
    int number = (int) (place >>> POSITION_BITS);
    long position = (place & MAX_POSITION) + bytesBehind;
    int length = PieceList.lengthOf(key);
    if (position < 0 || position + length > here.contents().contentBytes(number)) {
      return PlaceTable.NOWHERE;
    }
    byte[] bytes = new byte[length];
    try {
      here.contents().read(number, ByteBuffer.wrap(bytes), position);
      return PieceList.key(bytes, 0, length) == key ? place + bytesBehind : PlaceTable.NOWHERE;
    } catch (IOException e) {
      // The source must then supply the piece.
      return PlaceTable.NOWHERE;
    }
  }

  /** Fills the buffer from a run that was found. The bytes may have changed since. */
  public void read(Run run, ByteBuffer target) throws IOException {
    begun().contents().read(run.content(), target, run.position());
  }

  private synchronized Found begun() {
    if (found == null) {
      throw new IllegalStateException("nothing was looked through");
    }
    return found;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (found != null) {
      found.contents().close();
    }
  }
}
