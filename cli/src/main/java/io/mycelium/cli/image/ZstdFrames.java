package io.mycelium.cli.image;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A Zstandard stream (RFC 8878) without its skippable frames, which the decompressor does not know.
 * Layers in the format {@code zstd:chunked} keep their table of contents in such frames.
 */
final class ZstdFrames extends InputStream {
  private static final int FRAME = 0xFD2FB528;
  private static final int SKIPPABLE = 0x184D2A50;
  private static final int RUN_BLOCK = 1;
  private static final int MAX_WINDOW_BYTES = 32 << 20;
  private static final int MAX_DECLARED_WINDOW_BYTES = 8 << 20;
  private static final int CHECKSUM = 0x04;
  private static final int SINGLE_SEGMENT = 0x20;
  private static final int SIZE_IN_FOUR_BYTES = 0x80;

  private final InputStream in;
  private InputStream part = nullInputStream();
  private boolean inFrame;
  private int checksumBytes;

  ZstdFrames(InputStream in) {
    this.in = in;
  }

  /** Whether these first four bytes of a file begin a frame of either kind. */
  static boolean isMagic(byte[] first) {
    return number(first) == FRAME || isSkippable(first);
  }

  private static boolean isSkippable(byte[] magic) {
    return (number(magic) & ~0xF) == SKIPPABLE;
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? part.read() : -1;
  }

  @Override
  public int read(byte[] into, int from, int most) throws IOException {
    return hasMore() ? part.read(into, from, most) : -1;
  }

  private boolean hasMore() throws IOException {
    if (part.available() == 0) {
      part = new ByteArrayInputStream(inFrame ? block() : frameHeader());
    }
    return part.available() > 0;
  }

  /** Empty at the end of the stream. */
  private byte[] frameHeader() throws IOException {
    byte[] magic = in.readNBytes(4);
    while (isSkippable(magic)) {
      in.skipNBytes(Integer.toUnsignedLong(number(extended(new byte[0], 4))));
      magic = in.readNBytes(4);
    }
    if (magic.length == 0) {
      return magic;
    }
    byte[] start = extended(magic, 5 - magic.length);
    int flags = Byte.toUnsignedInt(start[4]);
    boolean hasWindow = (flags & SINGLE_SEGMENT) == 0;
    int dictionaryBytes = (1 << (flags & 3)) >> 1;
    int sizeBytes = hasWindow && flags >> 6 == 0 ? 0 : 1 << (flags >> 6);
    byte[] header = extended(start, (hasWindow ? 1 : 0) + dictionaryBytes + sizeBytes);
    long window =
        hasWindow
            ? (8L + (header[5] & 7)) << (7 + ((header[5] & 0xFF) >> 3))
            : contentBytes(header, sizeBytes);
    if (Long.compareUnsigned(window, MAX_WINDOW_BYTES) > 0) {
      throw new IOException(
          "its Zstandard window has %s bytes, the limit is %d: convert the image with 'skopeo copy --dest-compress-format gzip'"
              .formatted(Long.toUnsignedString(window), MAX_WINDOW_BYTES));
    }
    checksumBytes = (flags & CHECKSUM) == 0 ? 0 : 4;
    inFrame = true;
    if (!hasWindow || window <= MAX_DECLARED_WINDOW_BYTES) {
      return header;
    }
    // The decompressor refuses the window that Podman 4 declares. For a single segment, it keeps as
    // many bytes as the content's size says, and does not compare that with the content.
    return ByteBuffer.allocate(9)
        .order(ByteOrder.LITTLE_ENDIAN)
        .put(magic)
        .put((byte) (SIZE_IN_FOUR_BYTES | SINGLE_SEGMENT | (flags & CHECKSUM)))
        .putInt((int) window)
        .array();
  }

  /** The size at the end of a header, which is the window of a single segment. */
  private static long contentBytes(byte[] header, int sizeBytes) {
    int from = header.length - sizeBytes;
    byte[] size = Arrays.copyOfRange(header, from, from + Long.BYTES);
    return ByteBuffer.wrap(size).order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  /** The last block of a frame comes with the frame's checksum. */
  private byte[] block() throws IOException {
    byte[] header = extended(new byte[0], 3);
    int fields = number(header);
    inFrame = (fields & 1) == 0;
    int bytes = ((fields >> 1) & 3) == RUN_BLOCK ? 1 : fields >> 3;
    return extended(header, bytes + (inFrame ? 0 : checksumBytes));
  }

  private byte[] extended(byte[] start, int more) throws IOException {
    byte[] all = Arrays.copyOf(start, start.length + more);
    if (in.readNBytes(all, start.length, more) < more) {
      throw new EOFException();
    }
    return all;
  }

  private static int number(byte[] bytes) {
    return ByteBuffer.wrap(Arrays.copyOf(bytes, 4)).order(ByteOrder.LITTLE_ENDIAN).getInt();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
