package io.mycelium.distribution.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.delta.Run;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The frames of the data plane. All numbers are big-endian. */
final class Frame {
  /** Type and length of the body. */
  static final int HEAD_BYTES = 5;

  /** The longest text of an error. */
  static final int MAX_TEXT_BYTES = 512;

  /** The most chunks that one {@link #HAVE} names. */
  static final int MAX_NEWS = 256;

  /** The most parts of a chunk that one {@link #PICK} names. */
  static final int MAX_PARTS = 256;

  /** The size of an encoded part: its offset in the chunk and its length. */
  static final int PART_BYTES = 8;

  static final byte MAP = 1;
  static final byte GET = 2;
  static final byte CHUNK = 3;
  static final byte CANCEL = 4;
  static final byte ERROR = 5;
  static final byte HAVE = 6;
  static final byte BUSY = 7;
  static final byte DESCRIBE = 8;
  static final byte OUTLINE = 9;
  static final byte PICK = 10;
  static final byte PARTS = 11;

  private Frame() {}

  static ByteBuffer of(byte type, ByteBuffer body) {
    return head(type, body.remaining(), body.remaining()).put(body).flip();
  }

  static ByteBuffer get(int chunk) {
    return head(GET, 4, 4).putInt(chunk).flip();
  }

  /** Requests the piece list of a chunk. */
  static ByteBuffer describe(int chunk) {
    return head(DESCRIBE, 4, 4).putInt(chunk).flip();
  }

  static ByteBuffer outline(int chunk, ByteBuffer entries) {
    int length = 4 + entries.remaining();
    return head(OUTLINE, length, length).putInt(chunk).put(entries).flip();
  }

  /** Asks for at most {@link #MAX_PARTS} parts of a chunk, by their positions in it. */
  static ByteBuffer pick(int chunk, List<Run> parts) {
    int length = 4 + PART_BYTES * parts.size();
    ByteBuffer frame = head(PICK, length, length).putInt(chunk);
    parts.forEach(part -> frame.putInt((int) part.position()).putInt(part.lengthBytes()));
    return frame.flip();
  }

  /** The head of a frame with parts of a chunk; their bytes follow. */
  static ByteBuffer partsHead(int chunk, int lengthBytes) {
    return head(PARTS, 4 + lengthBytes, 4).putInt(chunk).flip();
  }

  static ByteBuffer cancel(int chunk) {
    return head(CANCEL, 4, 4).putInt(chunk).flip();
  }

  static ByteBuffer map(ChunkSet chunks) {
    byte[] bitmap = chunks.toBytes();
    int length = 4 + bitmap.length;
    return head(MAP, length, length).putInt(chunks.size()).put(bitmap).flip();
  }

  /** Names at most {@link #MAX_NEWS} chunks. */
  static ByteBuffer have(int[] chunks) {
    ByteBuffer frame = head(HAVE, 4 * chunks.length, 4 * chunks.length);
    for (int chunk : chunks) {
      frame.putInt(chunk);
    }
    return frame.flip();
  }

  static ByteBuffer error(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return of(ERROR, ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, MAX_TEXT_BYTES)));
  }

  /** Tells the client that no upload slot is free. */
  static ByteBuffer busy() {
    return head(BUSY, 0, 0).flip();
  }

  /** The head of a chunk frame; the bytes of the chunk follow. */
  static ByteBuffer chunkHead(int chunk, int lengthBytes) {
    return head(CHUNK, 4 + lengthBytes, 4).putInt(chunk).flip();
  }

  private static ByteBuffer head(byte type, int bodyBytes, int room) {
    return ByteBuffer.allocate(HEAD_BYTES + room).put(type).putInt(bodyBytes);
  }

  /** Fills the buffer and flips it. */
  static ByteBuffer readFully(Wire wire, ByteBuffer target) throws IOException {
    while (target.hasRemaining()) {
      if (wire.read(target) < 0) {
        throw new EOFException("the connection ended in the middle of a frame");
      }
    }
    return target.flip();
  }

  /** Sanitizes the text of an error that the peer has sent. */
  static String text(ByteBuffer body) {
    return UTF_8.decode(body).toString().replaceAll("\\p{Cntrl}", "?");
  }
}
