package io.mycelium.distribution.delta;

import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The pieces of one content: how long each is, and its CRC-32C. The list is only a hint, so a
 * checksum is enough: each chunk built from pieces is compared with a signed digest. The format is
 * in {@code docs/reference/data-plane.md#piece-lists}.
 */
public final class PieceList {
  /** The suffix of a list's file name; the rest is the name of its bundle. */
  public static final String ENDING = ".pieces";

  /** The longest list that is read or written. */
  public static final int MAX_BYTES = 8 << 20;

  /** Content that is shorter has no list: it is fetched whole. */
  public static final long MIN_CONTENT_BYTES = 1 << 20;

  private static final byte[] MAGIC = {'M', 'Y', 'C', 'O', 'P', 'C', 'S', 1};
  private static final int HEADER_BYTES = MAGIC.length + 1 + Digest.BYTES;
  private static final int ENTRY_BYTES = Short.BYTES + Integer.BYTES;

  private final FastCdc cutting;

  /** The {@link #key} of each piece. */
  private final long[] keys;

  /** The offset of each piece, followed by the length of the content. */
  private final long[] offsets;

  private PieceList(FastCdc cutting, long[] keys) {
    this.cutting = cutting;
    this.keys = keys;
    this.offsets = new long[keys.length + 1];
    for (int i = 0; i < keys.length; i++) {
      offsets[i + 1] = offsets[i] + lengthOf(keys[i]);
    }
  }

  /** A piece's length and checksum as one number, never 0. */
  static long key(byte[] bytes, int begin, int end) {
    CRC32C sum = new CRC32C();
    sum.update(bytes, begin, end - begin);
    return ((long) (end - begin) << Integer.SIZE) | sum.getValue();
  }

  static int lengthOf(long key) {
    return (int) (key >>> Integer.SIZE);
  }

  /** Cuts the content of a bundle file, which is its last part. */
  public static PieceList ofFile(Path bundle, long contentBytes) throws IOException {
    try (FileChannel file = FileChannel.open(bundle, StandardOpenOption.READ)) {
      long start = file.size() - contentBytes;
      return of((target, position) -> readFully(file, target, start + position), contentBytes);
    }
  }

  private static void readFully(FileChannel file, ByteBuffer target, long position)
      throws IOException {
    long at = position;
    while (target.hasRemaining()) {
      int count = file.read(target, at);
      if (count < 0) {
        throw new IOException("the bundle ends at byte " + at);
      }
      at += count;
    }
  }

  static PieceList of(ContentReader content, long contentBytes) throws IOException {
    return of(content, contentBytes, FastCdc.forContent(contentBytes));
  }

  /** Cuts content, or a part of it, with the given cutting. */
  public static PieceList of(ContentReader content, long contentBytes, FastCdc cutting)
      throws IOException {
    long[] keys = new long[1024];
    int count = 0;
    Window window = new Window(content, contentBytes);
    while (window.hasNext()) {
      int end = cutting.cut(window.bytes(), window.begin(), window.end());
      if (count == keys.length) {
        keys = Arrays.copyOf(keys, 2 * count);
      }
      keys[count++] = key(window.bytes(), window.begin(), end);
      window.skip(end - window.begin());
    }
    return new PieceList(cutting, Arrays.copyOf(keys, count));
  }

  /** The list in its file format. */
  public byte[] encoded(Digest root) {
    return ByteBuffer.allocate(HEADER_BYTES + keys.length * ENTRY_BYTES)
        .put(MAGIC)
        .put((byte) cutting.averageBits())
        .put(root.bytes())
        .put(entries())
        .array();
  }

  /** The encoded entries without the header, for a receiver that knows their content. */
  public ByteBuffer entries() {
    ByteBuffer out = ByteBuffer.allocate(keys.length * ENTRY_BYTES);
    for (long key : keys) {
      out.putShort((short) (lengthOf(key) - 1)).putInt((int) key);
    }
    return out.flip();
  }

  /** The most bytes that the entries of content of a length can have. */
  public static int maxEntriesBytes(int contentBytes, FastCdc cutting) {
    return Math.ceilDiv(contentBytes, cutting.minBytes()) * ENTRY_BYTES;
  }

  /**
   * Reads a list.
   *
   * @param root the Merkle root of the content that the list must describe
   * @param contentBytes the length of that content
   * @throws IllegalArgumentException if it can't be used; the message says why
   */
  public static PieceList decode(byte[] file, Digest root, long contentBytes) {
    if (file.length < HEADER_BYTES
        || !Arrays.equals(file, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      throw new IllegalArgumentException(
          "%d bytes are not a piece list of version %d"
              .formatted(file.length, MAGIC[MAGIC.length - 1]));
    }
    ByteBuffer in = ByteBuffer.wrap(file).position(MAGIC.length);
    FastCdc cutting = new FastCdc(in.get());
    byte[] found = new byte[Digest.BYTES];
    in.get(found);
    if (!Digest.ofRaw(found).equals(root)) {
      throw new IllegalArgumentException(
          "the list is of %s, not of %s".formatted(Digest.ofRaw(found), root));
    }
    if (file.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a list of %d bytes; %d is the limit".formatted(file.length, MAX_BYTES));
    }
    return ofEntries(in, contentBytes, cutting);
  }

  /**
   * Reads entries.
   *
   * @param contentBytes the length of the content that the entries describe
   * @throws IllegalArgumentException if the entries are invalid; the message says why
   */
  public static PieceList ofEntries(ByteBuffer in, long contentBytes, FastCdc cutting) {
    if (in.remaining() % ENTRY_BYTES != 0) {
      throw new IllegalArgumentException(
          "a list with %d bytes of entries; entries have %d"
              .formatted(in.remaining(), ENTRY_BYTES));
    }
    long[] keys = new long[in.remaining() / ENTRY_BYTES];
    for (int i = 0; i < keys.length; i++) {
      long length = Short.toUnsignedLong(in.getShort()) + 1;
      if (length > cutting.maxBytes() || (length < cutting.minBytes() && i < keys.length - 1)) {
        throw new IllegalArgumentException(
            "piece %d has %d bytes; %d to %d are allowed"
                .formatted(i, length, cutting.minBytes(), cutting.maxBytes()));
      }
      keys[i] = (length << Integer.SIZE) | Integer.toUnsignedLong(in.getInt());
    }
    PieceList list = new PieceList(cutting, keys);
    if (list.contentBytes() != contentBytes) {
      throw new IllegalArgumentException(
          "pieces of %d bytes together; the content has %d"
              .formatted(list.contentBytes(), contentBytes));
    }
    return list;
  }

  FastCdc cutting() {
    return cutting;
  }

  int count() {
    return keys.length;
  }

  long key(int piece) {
    return keys[piece];
  }

  int lengthBytes(int piece) {
    return lengthOf(keys[piece]);
  }

  /** The offset of a piece; for an index equal to the piece count, the end of the last one. */
  long offset(int piece) {
    return offsets[piece];
  }

  long contentBytes() {
    return offsets[keys.length];
  }

  /** The index of the piece that contains this position. */
  int at(long position) {
    int found = Arrays.binarySearch(offsets, position);
    return found >= 0 ? found : -found - 2;
  }
}
