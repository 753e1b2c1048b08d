package io.mycelium.sheet;

import static io.mycelium.sheet.Line.shown;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The columns of a sheet, which make a row of a line. */
final class Header {
  private static final Pattern UNSAFE_COLUMN = Pattern.compile("[=:\\p{Cc}\\p{Cf}]");

  private final Line header;
  private final Layout layout;
  private final Map<String, Integer> positions = new LinkedHashMap<>();

  /** The line has all columns of the layout. */
  Header(Line header, Layout layout) {
    this.header = header;
    this.layout = layout;
    header.requireFewColumns();
    Map<String, String> cellsByVariable = new HashMap<>();
    List<String> columns = header.columns(layout.columns());
    for (int i = 0; i < columns.size(); i++) {
      String cell = header.cell(i);
      String column = columns.get(i);
      if (cell.isEmpty()) {
        continue;
      }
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
      positions.put(column, i);
    }
  }

  int number() {
    return header.number();
  }

  /** The columns in the order of the file. */
  List<String> columns() {
    return List.copyOf(positions.keySet());
  }

  String cell(Line line, String column) {
    return line.cell(Objects.requireNonNull(positions.get(column)));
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
    return positions.values().stream().map(line::cell).toList();
  }

  /** The row of a line's {@link #values}. */
  Row row(int line, List<String> values) {
    Map<String, String> arguments = new TreeMap<>();
    positions.keySet().forEach(column -> arguments.put(column, values.get(arguments.size())));
    String name =
        layout.nameColumns().stream()
            .map(column -> arguments.getOrDefault(column, ""))
            .collect(Collectors.joining("/"));
    List<RowFile> files = RowFiles.of(line, layout.fileColumns(), arguments);
    layout.fileColumns().forEach(column -> arguments.put(column, ""));
    files.forEach(file -> arguments.put(file.column(), file.name()));
    return new Row(line, name, Collections.unmodifiableMap(arguments), RowFiles.distinct(files));
  }
}
