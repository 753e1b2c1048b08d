package io.mycelium.distribution.peer;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession.Word;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/** Reads a peer's answers and refuses protocol violations. One thread reads at a time. */
final class PeerAnswers {
  private static final byte[] WHOLE = {Frame.CHUNK, Frame.HAVE};
  private static final byte[] IN_PARTS = {Frame.CHUNK, Frame.HAVE, Frame.OUTLINE, Frame.PARTS};

  private final ContentLayout layout;
  private final ByteBuffer head = ByteBuffer.allocate(Frame.HEAD_BYTES);
  private final ByteBuffer index = ByteBuffer.allocate(4);
  private final BitSet present = new BitSet();

  /** The unanswered requests for each chunk; withdrawn ones may or may not be answered. */
  private final AtomicIntegerArray asked;

  PeerAnswers(ContentLayout layout) {
    this.layout = layout;
    this.asked = new AtomicIntegerArray(layout.chunkCount());
  }

  /** A chunk was asked for; from any thread. */
  void expect(int chunk) {
    asked.incrementAndGet(chunk);
  }

  /**
   * Reads the first answer: the chunks that the peer has.
   *
   * @throws SourceException if the peer has no free upload slot
   */
  ChunkSet map(Wire open) throws IOException {
    int expected = 4 + ChunkSet.bitmapBytes(layout.chunkCount());
    int length = readHead(open, Frame.MAP);
    if (length != expected) {
      throw new ProtocolException("a map of %d bytes, not %d".formatted(length, expected));
    }
    ByteBuffer body = Frame.readFully(open, ByteBuffer.allocate(expected));
    int count = body.getInt();
    if (count != layout.chunkCount()) {
      throw new ProtocolException(
          "it counts %d chunks, the manifest %d".formatted(count, layout.chunkCount()));
    }
    byte[] bitmap = new byte[body.remaining()];
    body.get(bitmap);
    try {
      ChunkSet chunks = ChunkSet.fromBytes(count, bitmap);
      chunks.stream().forEach(present::set);
      return chunks;
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Waits for the next message; if it announces a chunk, the caller must read its bytes.
   *
   * @param builder gets piece lists and parts, from which it may complete a chunk; null if the peer
   *     was asked for whole chunks only
   * @throws SourceException if the peer gave the upload slot to another client
   */
  Word next(Wire open, @Nullable ChunkBuilder builder) throws IOException {
    while (true) {
      int length = readHead(open, builder == null ? WHOLE : IN_PARTS);
      byte type = head.get(0);
      if (type == Frame.HAVE) {
        return readNews(open, length);
      }
      int chunk = checked(Frame.readFully(open, index.clear()).getInt());
      if (builder == null || type == Frame.CHUNK) {
        return coming(chunk, length);
      }
      if (type == Frame.OUTLINE
          ? builder.hear(open, chunk, length - 4)
          : builder.take(open, chunk, length - 4)) {
        return new Word.Coming(chunk);
      }
    }
  }

  private Word readNews(Wire open, int length) throws IOException {
    if (length < 4 || length > 4 * Frame.MAX_NEWS || length % 4 != 0) {
      throw new ProtocolException("a chunk announcement of %d bytes".formatted(length));
    }
    ByteBuffer body = Frame.readFully(open, ByteBuffer.allocate(length));
    BitSet news = new BitSet();
    while (body.hasRemaining()) {
      int chunk = checked(body.getInt());
      // This bounds the announcements by the number of chunks, however slowly this node handles
      // them.
      if (present.get(chunk)) {
        throw new ProtocolException("it announces chunk %d again".formatted(chunk));
      }
      present.set(chunk);
      news.set(chunk);
    }
    return new Word.Gained(ChunkSet.of(layout.chunkCount(), news));
  }

  private Word coming(int chunk, int length) throws ProtocolException {
    if (asked.getAndUpdate(chunk, count -> Math.max(0, count - 1)) == 0) {
      throw new ProtocolException("it sends chunk %d, which was not asked for".formatted(chunk));
    }
    int expected = 4 + layout.span(chunk).lengthBytes();
    if (length != expected) {
      throw new ProtocolException(
          "a frame of %d bytes for chunk %d, not %d".formatted(length, chunk, expected));
    }
    return new Word.Coming(chunk);
  }

  private int checked(int chunk) throws ProtocolException {
    if (chunk < 0 || chunk >= layout.chunkCount()) {
      throw new ProtocolException("it names chunk %d of %d".formatted(chunk, layout.chunkCount()));
    }
    return chunk;
  }

  /** Reads until the buffer is full. */
  static void fill(Wire open, ByteBuffer target) throws IOException {
    while (target.hasRemaining()) {
      if (open.read(target) < 0) {
        throw new ProtocolException("%d bytes are missing".formatted(target.remaining()));
      }
    }
  }

  /**
   * Reads the head of a frame that must be one of these and returns the length of its body.
   *
   * @throws SourceException if the peer reports that it has no free upload slot
   */
  private int readHead(Wire open, byte... types) throws IOException {
    ByteBuffer frame = Frame.readFully(open, head.clear());
    byte type = frame.get();
    int length = frame.getInt();
    if (type == Frame.ERROR && length >= 0 && length <= Frame.MAX_TEXT_BYTES) {
      ByteBuffer text = Frame.readFully(open, ByteBuffer.allocate(length));
      throw new ProtocolException("it says: " + Frame.text(text));
    }
    if (type == Frame.BUSY) {
      if (length != 0) {
        throw new ProtocolException("it is busy, with %d bytes".formatted(length));
      }
      throw SourceException.withoutPlace();
    }
    for (byte expected : types) {
      if (type == expected) {
        return length;
      }
    }
    throw new ProtocolException("unexpected frame of type %d and %d bytes".formatted(type, length));
  }
}
