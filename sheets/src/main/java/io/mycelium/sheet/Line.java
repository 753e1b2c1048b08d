package io.mycelium.sheet;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cells of one CSV record, without the spaces around them, and the line where it begins. */
record Line(int number, List<String> cells) {
  /** As many as become variables of a program. */
  private static final int MAX_COLUMNS = 256;

  /** A wrong delimiter makes one cell of each line, and it would be slow to name all those. */
  private static final int MAX_WANTED_CHARS = 1_024;

  private static final int MAX_SHOWN = 80;
  private static final int MAX_LISTED = 20;
  private static final Pattern SECTION =
      Pattern.compile("\\[([^\\[\\]\\p{C}\\p{Zl}\\p{Zp}]{1,80})]");

  /** A cell; empty beyond the end of the line. */
  String cell(int index) {
    return index < cells.size() ? cells.get(index) : "";
  }

  List<String> filled() {
    return cells.stream().filter(cell -> !cell.isEmpty()).toList();
  }

  void requireFewColumns() {
    int columns = filled().size();
    if (columns > MAX_COLUMNS) {
      throw refusal(
          "it has %d columns, the limit is %d; remove some".formatted(columns, MAX_COLUMNS));
    }
  }

  /** The first cell that is not empty. */
  String first() {
    return cells.stream().filter(cell -> !cell.isEmpty()).findFirst().orElse("");
  }

  /** Whether it may be a comment. */
  boolean beginsWithHash() {
    return cell(0).startsWith("#");
  }

  /** The name of the section that a line such as {@code [Data]} begins; null for other lines. */
  @Nullable String section() {
    Matcher name = SECTION.matcher(first());
    return name.matches() && filled().size() == 1 ? Records.stripped(name.group(1)) : null;
  }

  /** Its cells as columns. The first loses its {@code #} if it is wanted under that name. */
  List<String> columns(List<String> wanted) {
    List<String> columns = new ArrayList<>(cells.stream().map(Sheet::columnName).toList());
    if (beginsWithHash()) {
      String bare = Sheet.columnName(cell(0).substring(1));
      if (wanted.contains(bare) && !columns.contains(bare)) {
        columns.set(0, bare);
      }
    }
    return columns;
  }

  /** The wanted columns that it lacks as a header. */
  List<String> missing(List<String> wanted) {
    List<String> names =
        cells.stream().map(cell -> cell.length() > MAX_WANTED_CHARS ? "" : cell).toList();
    List<String> columns = new Line(number, names).columns(wanted);
    return wanted.stream().filter(column -> !columns.contains(column)).toList();
  }

  IllegalArgumentException refusal(String why) {
    return refusal(number, why);
  }

  static IllegalArgumentException refusal(int number, String why) {
    return new IllegalArgumentException("line %d: %s".formatted(number, why));
  }

  /** The first of some cells, for a message. */
  static String listed(Collection<String> cells) {
    return cells.stream()
        .limit(MAX_LISTED)
        .map(Line::shown)
        .collect(Collectors.joining(", ", "", cells.size() > MAX_LISTED ? ", ..." : ""));
  }

  /** A cell for a message: in quotes, short, and without characters that a terminal acts on. */
  static String shown(String cell) {
    String start = cell.length() > MAX_SHOWN ? cell.substring(0, MAX_SHOWN) + "..." : cell;
    return "'" + start.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?") + "'";
  }
}
