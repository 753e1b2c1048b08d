package io.mycelium.sheet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.text.Normalizer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The checked rows of a CSV or TSV file. */
public final class Sheet {
  /** The size of the largest file. */
  public static final int MAX_BYTES = 16 << 20;

  /** The most rows below the header. */
  public static final int MAX_ROWS = 200_000;

  private static final Pattern SPACES = Pattern.compile("[\\s\\p{Z}]+");
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");
  private static final Pattern NOT_IN_A_VARIABLE = Pattern.compile("[^A-Z0-9]");

  /** No cell has this character. */
  private static final String SEPARATOR = "\0";

  /** A row as its values in UTF-8, which takes a tenth of the memory of a {@link Row}. */
  private record Packed(int line, byte[] values) {}

  private final Header header;
  private final List<Packed> packed = new ArrayList<>();

  private Sheet(Header header) {
    this.header = header;
  }

  /**
   * Reads and checks all rows; there may be none.
   *
   * @throws IllegalArgumentException with a remedy; its message begins with {@code line N: },
   *     unless the file is too large or a column's name is empty
   */
  public static Sheet read(byte[] bytes, Layout layout) {
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the sheet has more than %d bytes, which is the limit; remove columns, or split it"
              .formatted(MAX_BYTES));
    }
    if (layout.columns().contains("")) {
      throw new IllegalArgumentException("the name of a column is empty; give one of the header");
    }
    SheetText text = SheetText.of(bytes);
    HeaderSearch.Found found = HeaderSearch.find(text, layout);
    Sheet sheet = new Sheet(new Header(found.line(), layout));
    sheet.addAll(new Table(text, found, layout), new RowNames(layout, sheet.header, sheet.rows()));
    return sheet;
  }

  /** Returns this sheet, or refuses it like {@link #read} if it has only a header. */
  public Sheet requireRows() {
    if (packed.isEmpty()) {
      throw Line.refusal(header.number(), "no row follows the header; add one for each item");
    }
    return this;
  }

  /** The argument of a column: in lower case, with {@code _} for each run of spaces inside it. */
  public static String columnName(String spelling) {
    return SPACES.matcher(folded(Records.stripped(spelling))).replaceAll("_");
  }

  /** The environment variable in which a program gets an argument. */
  public static String variable(String argument) {
    String ascii =
        NOT_ASCII
            .matcher(argument)
            .replaceAll(found -> "U%04X".formatted(found.group().codePointAt(0)));
    return "MYCELIUM_INPUT_"
        + NOT_IN_A_VARIABLE.matcher(ascii.toUpperCase(Locale.ROOT)).replaceAll("_");
  }

  /** The names of the arguments that every row has, sorted. */
  public List<String> columns() {
    return header.columns().stream().sorted().toList();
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

  private void addAll(Table table, RowNames names) {
    for (Line line; (line = table.next()) != null; ) {
      if (packed.size() == MAX_ROWS) {
        throw line.refusal(
            "the sheet has more than %d rows, which is the limit; split it".formatted(MAX_ROWS));
      }
      List<String> values = header.values(line);
      names.add(line, header.row(line.number(), values));
      packed.add(new Packed(line.number(), String.join(SEPARATOR, values).getBytes(UTF_8)));
    }
  }

  static String folded(String text) {
    return Normalizer.normalize(text.toLowerCase(Locale.ROOT), Normalizer.Form.NFC);
  }
}
