package io.mycelium.distribution.delta;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The pieces of a new content that older ones on this node have. For one thread, but any other may
 * close it.
 */
public final class OlderPieces implements AutoCloseable {
  /** The time limit of the search; the pieces found until then are used. */
  static final Duration MAX_SEARCH = Duration.ofSeconds(5);

  /** The most bytes to search. */
  static final long MAX_SEARCHED_BYTES = 4L << 30;

  private final OlderContents contents;
  private final PieceSearch search;

  /**
   * Nothing is found yet.
   *
   * @param contents the most promising first; they are closed with this
   */
  public OlderPieces(List<OlderContent> contents, PieceList wanted) {
    this.contents = new OlderContents(contents);
    this.search = new PieceSearch(wanted);
  }

  /**
   * Searches for the pieces. Blocks; closing this object ends the search.
   *
   * @param nanos a monotonic clock in nanoseconds
   */
  public void find(LongSupplier nanos) {
    contents.look(search::look, MAX_SEARCHED_BYTES, MAX_SEARCH, nanos).join();
  }

  /** Locates the bytes of a range of the new content, in order and without gaps. */
  public List<Run> runs(long offset, int lengthBytes) {
    return search.runs(offset, lengthBytes);
  }

  /** Fills the buffer from a run that was found. The bytes may have changed since. */
  public void read(Run run, ByteBuffer target) throws IOException {
    contents.read(run.content(), target, run.position());
  }

  @Override
  public void close() {
    contents.close();
  }
}
