package io.mycelium.distribution.delta;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A sliding window over content too large for memory. It always holds a whole piece. */
final class Window {
  private static final int BYTES = 1 << 20;

  private final ContentReader content;
  private final long contentBytes;
  private final byte[] bytes;
  private long readBytes;
  private int begin;
  private int end;

  Window(ContentReader content, long contentBytes) {
    this.content = content;
    this.contentBytes = contentBytes;
    this.bytes = new byte[(int) Math.min(BYTES, contentBytes)];
  }

  /** Reads on if need be; false at the end of the content. */
  boolean hasNext() throws IOException {
    if (end - begin < FastCdc.MAX_PIECE_BYTES && readBytes < contentBytes) {
      System.arraycopy(bytes, begin, bytes, 0, end - begin);
      end -= begin;
      begin = 0;
      int more = (int) Math.min(bytes.length - end, contentBytes - readBytes);
      content.read(ByteBuffer.wrap(bytes, end, more), readBytes);
      readBytes += more;
      end += more;
    }
    return begin < end;
  }

  /** The window's buffer. */
  byte[] bytes() {
    return bytes;
  }

  /** The offset of the next piece in the buffer. */
  int begin() {
    return begin;
  }

  /** The end of the valid bytes in the buffer. */
  int end() {
    return end;
  }

  /** The offset of the next piece in the content. */
  long position() {
    return readBytes - (end - begin);
  }

  /** Advances past a piece. */
  void skip(int count) {
    begin += count;
  }
}
