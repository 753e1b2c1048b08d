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

/** Reads what a peer answers and refuses what it may not say; one thread at a time reads. */
final class PeerAnswers {
  private static final byte[] WHOLE = {Frame.CHUNK, Frame.HAVE};
  private static final byte[] IN_PARTS = {Frame.CHUNK, Frame.HAVE, Frame.OUTLINE, Frame.PARTS};

  private final ContentLayout layout;
  private final ByteBuffer head = ByteBuffer.allocate(Frame.HEAD_BYTES);
  private final ByteBuffer index = ByteBuffer.allocate(4);
  private final BitSet present = new BitSet();

  /** How often each chunk was asked for and did not come; those taken back may come or not. */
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
   * The first answer: what the peer has.
   *
   * @throws SourceException if it has no place now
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
   * Waits for the next word; the bytes of a chunk that is coming are to be read then.
   *
   * @param builder takes what is less than a chunk, and may have one afterwards; null if the peer
   *     was asked for whole chunks only
   * @throws SourceException if the peer gave the place to another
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
      // So there are no more news than chunks, however little the rest of this node keeps up.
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
   * @throws SourceException if it says that there is no place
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
