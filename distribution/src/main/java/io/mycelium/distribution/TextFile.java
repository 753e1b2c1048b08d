package io.mycelium.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads text that people have saved: UTF-8 with or without a byte order mark, UTF-16 or UTF-32,
 * with lines that end in LF, CRLF or CR. Callers bound the size of the bytes that they pass.
 */
public final class TextFile {
  /** The character that {@link #lenient} substitutes for invalid bytes. */
  public static final char INVALID = 0xfffd;

  private static final int MAX_BYTES = 16 << 20;
  private static final String MARK = Character.toString(0xfeff);

  /** UTF-32LE comes before UTF-16LE, whose mark is a prefix of its own. */
  private static final List<Charset> CHARSETS =
      List.of(
          UTF_8,
          StandardCharsets.UTF_32LE,
          StandardCharsets.UTF_32BE,
          StandardCharsets.UTF_16LE,
          StandardCharsets.UTF_16BE);

  private TextFile() {}

  /**
   * The text without a byte order mark, and with LF for every line ending.
   *
   * @throws IOException also if the file is too large or not text; the message names the remedy
   */
  public static String read(Path file) throws IOException {
    return withLineFeeds(decode(bytes(file), file));
  }

  /** The bytes of a file, which may be an endless device; refuses more than 16 MiB. */
  public static byte[] bytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException(
            "%s has more than %d bytes, which is the limit; shorten it, or name another file"
                .formatted(file, MAX_BYTES));
      }
      return bytes;
    }
  }

  /** Decodes bytes as {@link #read} does, but replaces invalid ones with {@link #INVALID}. */
  public static String lenient(byte[] bytes) {
    return withLineFeeds(withoutMark(new String(bytes, charset(bytes))));
  }

  /** The text of a file's bytes, without a byte order mark; line endings stay as they are. */
  public static String decode(byte[] bytes, Path file) throws IOException {
    Charset charset = charset(bytes);
    // Checked in parts, since a buffer for all characters would be twice as large as the file.
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    CharBuffer part = CharBuffer.allocate(8192);
    CoderResult result;
    do {
      result = decoder.decode(rest, part.clear(), true);
    } while (result.isOverflow());
    String decoded = withoutMark(new String(bytes, 0, rest.position(), charset));
    if (result.isError()) {
      throw new IOException(
          "line %d of %s is not valid %s; save the file as UTF-8"
              .formatted((decoded + ".").lines().count(), file, charset));
    }
    return decoded;
  }

  /** Whether the bytes begin with a byte order mark. */
  public static boolean hasMark(byte[] bytes) {
    return marked(bytes).isPresent();
  }

  private static Optional<Charset> marked(byte[] bytes) {
    return CHARSETS.stream()
        .filter(
            charset -> {
              byte[] mark = MARK.getBytes(charset);
              return Arrays.equals(mark, Arrays.copyOf(bytes, Math.min(bytes.length, mark.length)));
            })
        .findFirst();
  }

  // Without a mark, UTF-16 shows in the zero byte of a first character that is ASCII.
  private static Charset charset(byte[] bytes) {
    boolean utf16 =
        bytes.length >= 2 && bytes.length % 2 == 0 && (bytes[0] == 0) != (bytes[1] == 0);
    return marked(bytes)
        .orElse(
            !utf16 ? UTF_8 : bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
  }

  private static String withoutMark(String text) {
    return text.startsWith(MARK) ? text.substring(1) : text;
  }

  private static String withLineFeeds(String text) {
    return text.replace("\r\n", "\n").replace('\r', '\n');
  }
}
