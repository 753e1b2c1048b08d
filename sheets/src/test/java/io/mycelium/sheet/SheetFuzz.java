package io.mycelium.sheet;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;

/**
 * A target for a fuzzer: a sheet with the columns {@code sample} and {@code fq}. It is refused with
 * a line number, or has the same rows in UTF-8 and in UTF-16.
 */
public final class SheetFuzz {
  private static final String MARK = Character.toString(0xfeff);

  private SheetFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    var _ = rows(input);
    String text = MARK + new String(input, UTF_8);
    if (!rows(text.getBytes(UTF_8)).equals(rows(text.getBytes(UTF_16LE)))) {
      throw new AssertionError("the encoding changes the rows");
    }
  }

  private static Optional<List<Row>> rows(byte[] file) {
    Sheet sheet;
    try {
      sheet =
          Sheet.read(
              file, new Layout(List.of("sample"), List.of("fq"), null, null, Spelling.PIPELINE));
    } catch (IllegalArgumentException refused) {
      if (!String.valueOf(refused.getMessage()).startsWith("line ")) {
        throw refused;
      }
      return Optional.empty();
    }
    return Optional.of(List.copyOf(sheet.rows()));
  }
}
