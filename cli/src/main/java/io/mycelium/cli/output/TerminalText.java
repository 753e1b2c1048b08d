package io.mycelium.cli.output;

import java.io.Console;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes characters that would control a terminal, forge a line or reorder text. */
public final class TerminalText {
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\x{202a}-\\x{202e}\\x{2066}-\\x{2069}]");

  private static final int DEFAULT_COLUMNS = 120;
  private static final int MIN_COLUMNS = 40;

  private TerminalText() {}

  /** The width of the terminal, which the launcher puts into COLUMNS; 120 without a terminal. */
  public static int columns() {
    String set = System.getenv().getOrDefault("COLUMNS", "");
    return set.matches("[1-9][0-9]{0,5}")
        ? Math.max(MIN_COLUMNS, Integer.parseInt(set))
        : DEFAULT_COLUMNS;
  }

  /** The console, if a person is at a terminal. */
  public static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /** The first names, separated by commas, and the number of the others. */
  public static String some(List<String> names, int most) {
    return String.join(", ", names.stream().limit(most).toList())
        + (names.size() > most ? " and %d more".formatted(names.size() - most) : "");
  }

  /** The text as one line: line breaks and tabs are escaped too. */
  public static String line(String text) {
    return escape(text, "");
  }

  /** The text with its line breaks and tabs; every line after the first is indented. */
  public static String block(String text, int indent) {
    return escape(text.replace("\r\n", "\n"), "\n\t").replace("\n", "\n" + " ".repeat(indent));
  }

  /** The text cut to a width; three dots mark the cut. */
  public static String cut(String text, int width) {
    if (width(text) <= width) {
      return text;
    }
    StringBuilder kept = new StringBuilder();
    int used = 0;
    for (int point : text.codePoints().toArray()) {
      used += width(point);
      if (used > width - 3) {
        break;
      }
      kept.appendCodePoint(point);
    }
    return kept + "...";
  }

  /** The text padded with spaces to a width. */
  public static String pad(String text, int width) {
    return text + " ".repeat(Math.max(0, width - width(text)));
  }

  /** The number of terminal columns that the text takes. */
  static int width(String text) {
    return text.codePoints().map(TerminalText::width).sum();
  }

  private static int width(int point) {
    if (Character.getType(point) == Character.NON_SPACING_MARK) {
      return 0;
    }
    boolean wide =
        Character.isEmojiPresentation(point)
            || (point >= 0x2e80 && point <= 0xd7a3)
            || (point >= 0xff01 && point <= 0xff60);
    return wide ? 2 : 1;
  }

  /** Escapes all control characters but the kept ones, in a form that JSON and YAML read back. */
  static String escape(String text, String kept) {
    return CONTROL
        .matcher(text)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    kept.contains(found.group())
                        ? found.group()
                        : escape(found.group().charAt(0))));
  }

  static String escape(char character) {
    return switch (character) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> "\\u" + HexFormat.of().toHexDigits(character);
    };
  }
}
