package io.mycelium.audit.proof;

import io.mycelium.audit.views.EventView;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.persistence.StoredRow;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Events as lines of JSON or CSV (RFC 4180), with the fields of {@code mycelium events}. */
final class EventLines {
  private static final List<String> COLUMNS =
      List.of(
          "index",
          "at",
          "entity",
          "number",
          "type",
          "principal",
          "command",
          "task",
          "writer",
          "digest",
          "event");

  static final String CSV_HEADER = String.join(",", COLUMNS) + "\r\n";

  /** Where a cell can begin: spreadsheets in many locales split at semicolons. */
  private static final Pattern FORMULA =
      Pattern.compile("(^|[;\t\r\n])(?=[\\s\"]*[-=+@\\uFF0D\\uFF1D\\uFF0B\\uFF20])");

  private EventLines() {}

  /** The event's line in the order's format; empty if the order's filter leaves it out. */
  static String of(StoredRow row, ExportOrder order) {
    Resource event = EventView.of(row);
    if (!order.filter().passes(event)) {
      return "";
    }
    return order.format() == ExportOrder.Format.CSV
        ? csv(event.facts())
        : Json.write(event.facts()) + "\n";
  }

  private static String csv(Map<String, Object> facts) {
    return COLUMNS.stream()
        .map(column -> cell(facts.getOrDefault(column, "")))
        .collect(Collectors.joining(",", "", "\r\n"));
  }

  static String cell(Object value) {
    if (value instanceof Number) {
      return value.toString();
    }
    // A semicolon occurs in JSON only within strings, where the escape means the same.
    String text =
        value instanceof String plain
            ? FORMULA.matcher(plain).replaceAll("$1'")
            : Json.write(value).replace(";", "\\u003b");
    return '"' + text.replace("\"", "\"\"") + '"';
  }
}
