package io.mycelium.sheet;

import static io.mycelium.sheet.Line.shown;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.FileNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that the names of a sheet's rows can be folders beside each other on every system. */
final class RowNames {
  /** Not a folder's name on every system, or taken for a hidden file or an option. */
  private static final Pattern UNSAFE =
      Pattern.compile("^[-.]|[/\\\\:*?\"<>|\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\x{fffd}]");

  private final Layout layout;
  private final Header header;
  private final List<Row> rows;

  /** The index of the first row of each name and of each folder of a name, in lower case. */
  private final Map<String, Integer> firstRows = new HashMap<>();

  /** The list {@code rows} must grow by each row that has passed {@link #add}. */
  RowNames(Layout layout, Header header, List<Row> rows) {
    this.layout = layout;
    this.header = header;
    this.rows = rows;
  }

  void add(Line line, Row row) {
    layout.nameColumns().forEach(column -> requireSafe(line, column));
    if (row.name().getBytes(UTF_8).length > FileNames.MAX_NAME_BYTES) {
      throw Line.refusal(
          row.line(),
          "the name %s has more than %d bytes; shorten it"
              .formatted(shown(row.name()), FileNames.MAX_NAME_BYTES));
    }
    for (int parts = 1; parts <= layout.nameColumns().size(); parts++) {
      String start = start(row, parts);
      Integer index = firstRows.putIfAbsent(Sheet.folded(start), rows.size());
      if (index != null) {
        Row earlier = rows.get(index);
        if (!start.equals(start(earlier, parts))) {
          throw repeated(
              start,
              row,
              earlier,
              "they differ only in case or in the encoding of accents, so copy one over the other, or rename one");
        }
        if (start.equals(row.name())) {
          throw repeated(start, row, earlier, remedy(row, earlier));
        }
      }
    }
  }

  private static String start(Row row, int parts) {
    return String.join("/", List.of(row.name().split("/", -1)).subList(0, parts));
  }

  private void requireSafe(Line line, String column) {
    String name = header.cell(line, column);
    String fault = null;
    if (name.isEmpty()) {
      fault =
          "the row has no name in the column %s; give it one, or remove the row"
              .formatted(shown(column));
    } else if (UNSAFE.matcher(name).find()) {
      fault =
          "the name %s is not safe for a folder; choose one without control characters and /\\:*?\"<>|, that does not begin with '.' or '-'"
              .formatted(shown(name));
    } else if (name.startsWith("#") && layout.hashRows() != HashRows.KEEP) {
      fault =
          "the name %s begins with '#'; remove the row if that is a comment, or else write %s"
              .formatted(shown(name), layout.spelling().hashRows(HashRows.KEEP));
    } else if (Sheet.columnName(name).equals(column)) {
      fault =
          "the header is ambiguous, as line %d also has %s; remove one of the lines, or rename the row"
              .formatted(header.number(), shown(name));
    }
    if (fault != null) {
      throw line.refusal(fault);
    }
  }

  private String remedy(Row row, Row earlier) {
    Optional<String> further =
        header.columns().stream()
            .filter(column -> !layout.fileColumns().contains(column) && !column.contains(","))
            .filter(column -> tellsApart(cell(row, column), cell(earlier, column)))
            .findFirst();
    return further
        .map(column -> Stream.concat(layout.nameColumns().stream(), Stream.of(column)).toList())
        .map(
            columns ->
                "name the rows by several columns, as in " + layout.spelling().nameColumns(columns))
        .orElse("rename or remove one, or add a column such as lane and name the rows by both");
  }

  private static String cell(Row row, String column) {
    return row.arguments().getOrDefault(column, "");
  }

  private static boolean tellsApart(String one, String other) {
    return !one.equalsIgnoreCase(other)
        && Stream.of(one, other).noneMatch(cell -> cell.isEmpty() || UNSAFE.matcher(cell).find());
  }

  private static IllegalArgumentException repeated(
      String name, Row row, Row earlier, String remedy) {
    return Line.refusal(
        row.line(),
        "the name %s is also on line %d; %s".formatted(shown(name), earlier.line(), remedy));
  }
}
