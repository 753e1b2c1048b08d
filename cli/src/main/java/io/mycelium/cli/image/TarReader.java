package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists a tar archive in the ustar, pax or GNU format. It creates no files. */
final class TarReader {
  static final int BLOCK = 512;
  private static final char SPARSE = 'S';
  private static final int MAX_EXTENSION_BYTES = 1 << 20;
  private static final int MAX_EXTENSIONS = 16;

  private final InputStream in;
  private long unread;
  private int padding;

  /**
   * One file, link or folder.
   *
   * @param path without a leading or trailing slash, and without {@code .} segments
   * @param bytes with the holes of a sparse file, whose content this reader does not give
   */
  record Member(String path, char type, long bytes, String target) {
    boolean isFile() {
      return type == '0' || type == '7' || type == 0;
    }

    boolean isHardLink() {
      return type == '1';
    }

    boolean isSymbolicLink() {
      return type == '2';
    }

    boolean isFolder() {
      return type == '5';
    }
  }

  TarReader(InputStream in) {
    this.in = in;
  }

  /** The next member; null at the end. */
  @Nullable Member next() throws IOException {
    Map<String, String> extended = new HashMap<>();
    for (int i = 0; i < MAX_EXTENSIONS; i++) {
      in.skipNBytes(unread);
      // Some writers end the archive right after the last file's bytes.
      var _ = in.readNBytes(padding);
      byte[] header = in.readNBytes(BLOCK);
      if (Arrays.equals(header, new byte[header.length])) {
        return null;
      }
      requireChecksum(header);
      expect(number(header, 124, 12));
      switch (header[156]) {
        case 'x', 'g' -> readPax(content(MAX_EXTENSION_BYTES), extended);
        case 'L' ->
            extended.put("path", text(content(MAX_EXTENSION_BYTES), 0, MAX_EXTENSION_BYTES));
        case 'K' ->
            extended.put("linkpath", text(content(MAX_EXTENSION_BYTES), 0, MAX_EXTENSION_BYTES));
        default -> {
          return member(header, extended);
        }
      }
    }
    throw damaged();
  }

  private Member member(byte[] header, Map<String, String> extended) throws IOException {
    String prefix = text(header, 257, 6).equals("ustar") ? text(header, 345, 155) : "";
    String path = clean(extended.getOrDefault("path", prefix + "/" + text(header, 0, 100)));
    String size = extended.get("size");
    if (size != null) {
      expect(parse(size, 10));
    }
    if (header[156] == SPARSE) {
      // The unpacker's library fails on some files in this format.
      throw new IOException(
          "'%.200s' is a sparse file in GNU's old format: pack it without --sparse, or with --format=posix"
              .formatted(path));
    }
    String sparse = extended.getOrDefault("GNU.sparse.realsize", extended.get("GNU.sparse.size"));
    if (sparse != null) {
      return new Member(
          clean(extended.getOrDefault("GNU.sparse.name", path)), SPARSE, parse(sparse, 10), "");
    }
    return new Member(
        path,
        (char) header[156],
        unread,
        extended.getOrDefault("linkpath", text(header, 157, 100)));
  }

  static String clean(String path) {
    return Stream.of(path.split("/"))
        .filter(name -> !name.isEmpty() && !name.equals("."))
        .collect(Collectors.joining("/"));
  }

  private void expect(long bytes) {
    unread = bytes;
    padding = Math.floorMod(-bytes, BLOCK);
  }

  /** The bytes of the current member. */
  byte[] content(int maxBytes) throws IOException {
    if (unread > maxBytes) {
      throw new IOException(
          "an entry that describes it has %d bytes, the limit is %d".formatted(unread, maxBytes));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    copyTo(out);
    return out.toByteArray();
  }

  void copyTo(OutputStream out) throws IOException {
    while (unread > 0) {
      byte[] part = in.readNBytes((int) Math.min(unread, 64 << 10));
      if (part.length == 0) {
        throw new EOFException();
      }
      out.write(part);
      unread -= part.length;
    }
  }

  /** Each record is its own length in bytes, a space, {@code KEY=VALUE} and a line feed. */
  private static void readPax(byte[] records, Map<String, String> into) throws IOException {
    for (int at = 0; at < records.length; ) {
      long length = parse(text(records, at, 8).split(" ", 2)[0], 10);
      String[] parts = text(records, at, (int) length - 1).split("[ =]", 3);
      if (parts.length < 3) {
        throw damaged();
      }
      into.put(parts[1], parts[2]);
      at += (int) length;
    }
  }

  private static void requireChecksum(byte[] header) throws IOException {
    if (header.length < BLOCK || checksum(header) != number(header, 148, 8)) {
      throw damaged();
    }
  }

  static long checksum(byte[] header) {
    long sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= 148 && i < 156 ? ' ' : Byte.toUnsignedInt(header[i]);
    }
    return sum;
  }

  /** Octal digits, or a binary number after a set first bit. */
  private static long number(byte[] header, int from, int length) throws IOException {
    return header[from] < 0
        ? ByteBuffer.wrap(header).getLong(from + length - Long.BYTES) & Long.MAX_VALUE
        : parse(text(header, from, length).strip(), 8);
  }

  private static long parse(String digits, int radix) throws IOException {
    try {
      return Long.parseLong("0" + digits, radix);
    } catch (NumberFormatException e) {
      throw damaged();
    }
  }

  private static String text(byte[] bytes, int from, int most) {
    int length = 0;
    while (length < most && from + length < bytes.length && bytes[from + length] != 0) {
      length++;
    }
    return new String(bytes, from, length, UTF_8);
  }

  private static IOException damaged() {
    return new IOException("it is no tar archive, or a damaged one");
  }
}
