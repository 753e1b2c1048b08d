package io.mycelium.distribution.source;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.delta.OlderIndex;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A session with one source for one bundle. One thread at a time reads; other threads send requests
 * and call {@link #close()}, which aborts any blocked call.
 */
public interface SourceSession extends AutoCloseable {
  /** A message from the source. */
  sealed interface Word {
    /** The bytes of a chunk come now and are to be taken with {@link #fetch}. */
    record Coming(int chunk) implements Word {}

    /** The source has gained these chunks. */
    record Gained(ChunkSet chunks) implements Word {}
  }

  /**
   * Offers this node's older content to sources that can omit those bytes. Called before {@link
   * #available()}, if at all; does not block.
   */
  default void reuse(OlderIndex older) {}

  /**
   * Connects and asks which chunks the source has. Blocks.
   *
   * @throws SourceException if the source cannot be used
   */
  ChunkSet available();

  /**
   * Whether chunks are cheap in ascending order only, as with a web server that ignores ranges.
   * Known after {@link #available()}.
   */
  default boolean isSequential() {
    return false;
  }

  /**
   * How many bytes of content the source would send needlessly before those of a chunk. Known after
   * {@link #available()}.
   */
  default long bytesInVain(int chunk) {
    return 0;
  }

  /**
   * A reader of ranges within chunks, if the source supports it. Known after {@link #available()}.
   */
  default Optional<ContentParts> parts() {
    return Optional.empty();
  }

  /** Asks for a chunk, after those that were asked for before. Does not block. */
  void request(int chunk);

  /**
   * Says which chunks will probably be fetched next, in order, beginning with that of the next
   * {@link #fetch}. The source may request them ahead. Called by the thread that listens.
   */
  default void prefetch(List<Integer> chunks) {}

  /** Withdraws a request; the chunk may still arrive. Does not block. */
  void cancel(int chunk);

  /**
   * Waits for the source's next message.
   *
   * @throws SourceException if none will come
   */
  Word next();

  /**
   * Fills the buffer from its position to its limit, which must be the length of the chunk, and
   * leaves the position at the limit. Blocks. The bytes are not verified.
   *
   * @throws SourceException if the source does not deliver
   */
  void fetch(int chunk, ByteBuffer target);

  /**
   * How many bytes have come until now, also of what is not complete: a sign that a slow source
   * still sends. Always 0 if the source does not count. Any thread may ask.
   */
  default long receivedBytes() {
    return 0;
  }

  /** How many bytes of the chunk that was fetched last were on this node before. */
  default int reusedBytes() {
    return 0;
  }

  @Override
  void close();
}
