package io.mycelium.sheet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.text.Normalizer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The checked rows of a CSV or TSV file. */
public final class Sheet {
  /** The size of the largest file. */
  public static final int MAX_BYTES = 16 << 20;

  /** The most rows below the header. */
  public static final int MAX_ROWS = 200_000;

  private static final Pattern SPACES = Pattern.compile("[\\s\\p{Z}]+");
  private static final Pattern NOT_IN_A_VARIABLE = Pattern.compile("[^A-Z0-9]");

  /** No cell has this character. */
  private static final String SEPARATOR = "\0";

  /** A row as its values in UTF-8, which takes a tenth of the memory of a {@link Row}. */
  private record Packed(int line, byte[] values) {}

  private final Header header;
  private final List<Packed> packed = new ArrayList<>();

  /** The first warning of each kind. */
  private final Map<Oddity, String> warnings = new EnumMap<>(Oddity.class);

  private enum Oddity {
    TITLE,
    SHORT_ROW,
    NO_FILE
  }

  private Sheet(Header header) {
    this.header = header;
  }

  /**
   * Reads and checks all rows. The columns may be spelled in any way that {@link #columnName}
   * accepts.
   *
   * @throws IllegalArgumentException with a remedy; its message begins with {@code line N: },
   *     unless the file is too large or a column's name is empty
   */
  public static Sheet read(byte[] bytes, String nameColumn, List<String> fileColumns) {
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the sheet has more than %d bytes, which is the limit; remove columns, or split it"
              .formatted(MAX_BYTES));
    }
    String name = columnName(nameColumn);
    List<String> files = fileColumns.stream().map(Sheet::columnName).distinct().sorted().toList();
    List<String> wanted = Stream.concat(Stream.of(name), files.stream()).toList();
    if (wanted.contains("")) {
      throw new IllegalArgumentException("the name of a column is empty; give one of the header");
    }
    HeaderSearch.Found found = HeaderSearch.find(SheetText.of(bytes), wanted);
    Sheet sheet = new Sheet(new Header(found.line(), name, files));
    if (!found.above().isEmpty()) {
      sheet.warn(Oddity.TITLE, found.line(), "this is the header; the text above it is skipped");
    }
    sheet.addAll(found.rest(), !files.isEmpty());
    if (sheet.packed.isEmpty()) {
      throw found.line().refusal("no row follows the header; add one for each item");
    }
    return sheet;
  }

  /** The argument of a column: in lower case, with {@code _} for each run of spaces inside it. */
  public static String columnName(String spelling) {
    return SPACES.matcher(folded(Records.stripped(spelling))).replaceAll("_");
  }

  /** The environment variable in which a program gets an argument. */
  public static String variable(String argument) {
    return "MYCELIUM_INPUT_"
        + NOT_IN_A_VARIABLE.matcher(argument.toUpperCase(Locale.ROOT)).replaceAll("_");
  }

  /** The names of the arguments that every row has, sorted. */
  public List<String> columns() {
    return header.columns();
  }

  /** The rows in the order of the file. The list makes a row anew each time that it is asked. */
  public List<Row> rows() {
    return new AbstractList<>() {
      @Override
      public Row get(int index) {
        Packed row = packed.get(index);
        return header.row(
            row.line(), List.of(new String(row.values(), UTF_8).split(SEPARATOR, -1)));
      }

      @Override
      public int size() {
        return packed.size();
      }
    };
  }

  /** Warnings about likely mistakes in the sheet. Each begins with {@code line N: }. */
  public List<String> warnings() {
    return List.copyOf(warnings.values());
  }

  private void addAll(Records records, boolean hasFiles) {
    Map<String, Integer> linesByName = new HashMap<>();
    for (Line line; (line = records.next()) != null; ) {
      if (packed.size() == MAX_ROWS) {
        throw line.refusal(
            "the sheet has more than %d rows, which is the limit; split it".formatted(MAX_ROWS));
      }
      List<String> values = header.values(line);
      Row row = header.row(line.number(), values);
      Integer earlier = linesByName.put(folded(row.name()), line.number());
      if (earlier != null) {
        throw line.refusal(
            "the name %s is also on line %d; give each row a name that differs in more than case"
                .formatted(Line.shown(row.name()), earlier));
      }
      if (header.isShort(line)) {
        warn(Oddity.SHORT_ROW, line, "the row has fewer cells than the header; the rest is empty");
      }
      if (hasFiles && row.files().isEmpty()) {
        warn(Oddity.NO_FILE, line, "the row names no file");
      }
      packed.add(new Packed(line.number(), String.join(SEPARATOR, values).getBytes(UTF_8)));
    }
  }

  private void warn(Oddity oddity, Line line, String text) {
    warnings.computeIfAbsent(oddity, _ -> "line %d: %s".formatted(line.number(), text));
  }

  private static String folded(String text) {
    return Normalizer.normalize(text.toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
  }
}
