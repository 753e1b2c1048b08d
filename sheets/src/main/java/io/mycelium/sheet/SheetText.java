package io.mycelium.sheet;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Bytes that are valid text without a NUL. It is decoded while it is read, to save memory. */
record SheetText(byte[] bytes, int start, Charset charset) {
  private static final String MARK = Character.toString(0xfeff);
  private static final String REMEDY = "save the sheet as CSV in UTF-8";

  /** More than a spreadsheet has rows, since it may save all its empty ones. */
  private static final int MAX_LINES = 1_500_000;

  /** The first bytes of ZIP (.xlsx, .ods), of .xls and of gzip. */
  private static final List<String> PACKED = List.of("504b0304", "d0cf11e0", "1f8b");

  static SheetText of(byte[] bytes) {
    if (PACKED.stream().anyMatch(magic -> startsWith(bytes, HexFormat.of().parseHex(magic)))) {
      throw Line.refusal(1, "this is a workbook, such as .xlsx, or a compressed file; " + REMEDY);
    }
    // UTF-32LE comes before UTF-16LE, whose mark is a prefix of its own.
    SheetText text =
        Stream.of(UTF_8, UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)
            .filter(charset -> startsWith(bytes, MARK.getBytes(charset)))
            .map(charset -> new SheetText(bytes, MARK.getBytes(charset).length, charset))
            .findFirst()
            .orElseGet(() -> new SheetText(bytes, 0, unmarked(bytes)));
    text.check();
    return text;
  }

  /** The text, and then {@code end}. */
  Reader followedBy(String end) {
    return new InputStreamReader(
        new SequenceInputStream(
            new ByteArrayInputStream(bytes, start, bytes.length - start),
            new ByteArrayInputStream(end.getBytes(charset))),
        charset);
  }

  /** The start of the first line. */
  String firstLine() {
    int length = Math.min(bytes.length - start, 1024);
    return new String(bytes, start, length, charset).lines().findFirst().orElse("");
  }

  /** Without a mark, UTF-16 shows in the zero byte of a first character that is ASCII. */
  private static Charset unmarked(byte[] bytes) {
    if (bytes.length < 2 || (bytes[0] == 0) == (bytes[1] == 0)) {
      return UTF_8;
    }
    return bytes[0] == 0 ? UTF_16BE : UTF_16LE;
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  private void check() {
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer rest = ByteBuffer.wrap(bytes, start, bytes.length - start);
    CharBuffer part = CharBuffer.allocate(8192);
    int line = 1;
    char last = ' ';
    CoderResult result;
    do {
      result = decoder.decode(rest, part.clear(), true);
      for (part.flip(); part.hasRemaining(); ) {
        char next = part.get();
        if (next == 0) {
          throw Line.refusal(line, "it has a NUL character, which is not text; " + REMEDY);
        }
        line += next == '\r' || (next == '\n' && last != '\r') ? 1 : 0;
        last = next;
      }
      if (line > MAX_LINES) {
        throw Line.refusal(
            MAX_LINES + 1,
            "the limits are %d rows, and %d lines with the empty ones; split the sheet"
                .formatted(Sheet.MAX_ROWS, MAX_LINES));
      }
    } while (result.isOverflow());
    if (result.isError()) {
      throw Line.refusal(line, "it is not valid %s; %s".formatted(charset, REMEDY));
    }
  }
}
