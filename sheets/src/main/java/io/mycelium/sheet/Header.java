package io.mycelium.sheet;

import static io.mycelium.sheet.Line.shown;

import io.mycelium.api.FileNames;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The columns of a sheet, which make a row of a line. */
final class Header {
  /** As many as become variables of a program. */
  private static final int MAX_COLUMNS = 256;

  /** Not a folder's name on every system, or taken for a hidden file, an option or a comment. */
  private static final Pattern UNSAFE_NAME =
      Pattern.compile("^[-.#]|[/\\\\:*?\"<>|\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\x{fffd}]");

  private static final Pattern UNSAFE_COLUMN = Pattern.compile("[=:\\p{Cc}\\p{Cf}]");

  private final Line header;
  private final SortedMap<String, Integer> positions = new TreeMap<>();
  private final String nameColumn;
  private final List<String> fileColumns;

  /** The names of the columns are normalized, and the line has them all. */
  Header(Line header, String nameColumn, List<String> fileColumns) {
    this.header = header;
    this.nameColumn = nameColumn;
    this.fileColumns = fileColumns;
    if (header.filled().size() > MAX_COLUMNS) {
      throw header.refusal(
          "the header has %d columns, the limit is %d; remove some"
              .formatted(header.filled().size(), MAX_COLUMNS));
    }
    Map<String, String> cellsByVariable = new HashMap<>();
    for (String cell : header.filled()) {
      String column = Sheet.columnName(cell);
      if (UNSAFE_COLUMN.matcher(column).find()) {
        throw header.refusal(
            "the column %s has '=', ':' or a control character; rename it".formatted(shown(cell)));
      }
      String other = cellsByVariable.put(Sheet.variable(column), cell);
      if (other != null) {
        throw header.refusal(
            "the columns %s and %s would both be $%s; rename one"
                .formatted(shown(other), shown(cell), Sheet.variable(column)));
      }
      positions.put(column, header.cells().indexOf(cell));
    }
  }

  List<String> columns() {
    return List.copyOf(positions.keySet());
  }

  /** Whether a line ends before the last column. */
  boolean isShort(Line line) {
    return line.cells().size() <= Collections.max(positions.values());
  }

  /** The cells of a line in the order of {@link #columns}; refuses a line that does not fit. */
  List<String> values(Line line) {
    for (int i = 0; i < line.cells().size(); i++) {
      if (header.cell(i).isEmpty() && !line.cell(i).isEmpty()) {
        throw line.refusal(
            "cell %d, %s, has no column in the header on line %d; name the column, or put a cell that has the delimiter in quotes"
                .formatted(i + 1, shown(line.cell(i)), header.number()));
      }
    }
    String first = line.cell(0);
    if (line.cells().size() == 1
        && isShort(line)
        && first.chars().anyMatch(c -> HeaderSearch.DELIMITERS.indexOf(c) >= 0)) {
      throw line.refusal(
          "%s is a single cell; use the delimiter of the header on line %d"
              .formatted(shown(first), header.number()));
    }
    return positions.values().stream().map(line::cell).toList();
  }

  /** The row of a line's {@link #values}. */
  Row row(int line, List<String> values) {
    Map<String, String> arguments = new TreeMap<>();
    positions.keySet().forEach(column -> arguments.put(column, values.get(arguments.size())));
    String name = checkedName(line, arguments.getOrDefault(nameColumn, ""));
    List<RowFile> files = RowFiles.of(line, fileColumns, arguments);
    files.forEach(file -> arguments.put(file.column(), file.name()));
    return new Row(line, name, Collections.unmodifiableMap(arguments), RowFiles.distinct(files));
  }

  private String checkedName(int line, String name) {
    if (name.isEmpty()) {
      throw Line.refusal(
          line,
          "the row has no name in the column %s; give it one, or remove the row"
              .formatted(shown(nameColumn)));
    }
    if (UNSAFE_NAME.matcher(name).find()
        || name.getBytes(StandardCharsets.UTF_8).length > FileNames.MAX_NAME_BYTES) {
      throw Line.refusal(
          line,
          "the name %s is not safe for a folder; choose one of at most %d bytes, without control characters and /\\:*?\"<>|, that does not begin with '.', '-' or '#'"
              .formatted(shown(name), FileNames.MAX_NAME_BYTES));
    }
    if (Sheet.columnName(name).equals(nameColumn)) {
      throw Line.refusal(
          line,
          "the header is ambiguous, as line %d also has %s; remove one of the lines, or rename the row"
              .formatted(header.number(), shown(name)));
    }
    return name;
  }
}
