package io.mycelium.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.Durations;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plain text tables: columns as wide as needed, two spaces between them, all text escaped. */
public final class Table {
  private static final int SHORT_ID = 12;

  /** The facts from which the column {@code age} is computed; the first one present counts. */
  private static final List<String> ORIGINS = List.of("created", "submitted", "time", "since");

  /** Columns of times that are shown relative to now. */
  private static final Set<String> RELATIVE = Set.of("last-used", "retention-ends");

  /** Facts that keep their line breaks in a description. */
  private static final Set<String> MULTILINE =
      Set.of("reason", "input", "result", "operations", "warnings", "usage");

  /** Lists of objects that are shown as a small table. */
  private static final Set<String> NESTED =
      Set.of("tasks", "missing-capabilities", "inputs", "outputs", "logs", "failures", "runs");

  private Table() {}

  /** These facts of each item, with ids for nodes. */
  public static String of(List<String> columns, List<JsonNode> items) {
    return of(columns, items, Display.withoutNames());
  }

  static String of(List<String> columns, List<JsonNode> items, Display display) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(columns.stream().map(column -> column.toUpperCase(Locale.ROOT)).toList());
    // Nodes come in the order of their ids, which people do not know.
    Comparator<JsonNode> byName =
        Comparator.comparing(
            item ->
                columns.getFirst().equals("name") && item.path("facts").has("node")
                    ? "%10s".formatted(item.path("facts").path("name").asText())
                    : "");
    for (JsonNode item : items.stream().sorted(byName).toList()) {
      JsonNode facts = item.path("facts");
      rows.add(columns.stream().map(column -> cell(column, facts, display)).toList());
    }
    return text(rows);
  }

  /** One fact a line. A failure comes first, and its stack trace only if {@code trace} is set. */
  static String facts(JsonNode facts, Display display, boolean trace) {
    Map<String, String> shown = new LinkedHashMap<>();
    boolean failedTask = facts.has("task") && facts.path("state").asText().equals("failed");
    if (failedTask) {
      shown.put("reason", "");
    }
    facts.forEachEntry((key, value) -> shown.put(key, fact(key, facts, display)));
    shown.remove("result-base64");
    String reason = shown.getOrDefault("reason", "");
    if (failedTask && !trace && !Display.withoutFrames(reason).equals(reason)) {
      shown.put("reason", Display.withoutFrames(reason));
      shown.put("trace", "mycelium describe task %s --trace".formatted(shown.get("task")));
    }
    int indent = shown.keySet().stream().mapToInt(String::length).max().orElse(0) + 3;
    return shown.entrySet().stream()
        .map(
            fact ->
                TerminalText.pad(TerminalText.line(fact.getKey()) + ":", indent)
                    + (MULTILINE.contains(fact.getKey()) || NESTED.contains(fact.getKey())
                        ? TerminalText.block(fact.getValue(), indent)
                        : TerminalText.line(fact.getValue())))
        .map(String::stripTrailing)
        .collect(Collectors.joining("\n"));
  }

  private static String fact(String key, JsonNode facts, Display display) {
    JsonNode value = valueOf(key, facts);
    if (isOwnId(key, facts)) {
      return value.asText();
    }
    if (NESTED.contains(key) && value.path(0).isObject()) {
      return nested(value, display);
    }
    if (key.equals("usage") && value.isContainerNode()) {
      return UsageText.of(value);
    }
    if (key.equals("warnings") && value.path(0).isTextual()) {
      return value.valueStream().map(JsonNode::asText).collect(Collectors.joining("\n"));
    }
    if (key.equals("operations") && value.valueStream().anyMatch(JsonNode::isObject)) {
      return value.propertyStream().map(Table::operation).collect(Collectors.joining("\n"));
    }
    return Display.instant(value)
        .filter(_ -> !Display.isVerbatim(key))
        .map(time -> "%s (%s)".formatted(time, Durations.relative(time, display.now())))
        .orElseGet(() -> display.value(key, value));
  }

  private static String nested(JsonNode items, Display display) {
    List<String> keys = items.path(0).propertyStream().map(Map.Entry::getKey).toList();
    List<List<String>> rows = new ArrayList<>();
    rows.add(keys.stream().map(key -> key.toUpperCase(Locale.ROOT)).toList());
    for (JsonNode item : items) {
      rows.add(
          keys.stream().map(key -> TerminalText.line(display.value(key, item.path(key)))).toList());
    }
    return text(rows);
  }

  private static String operation(Map.Entry<String, JsonNode> operation) {
    JsonNode facts = operation.getValue();
    return (operation.getKey() + " " + facts.path("inputs").asText()).strip()
        + ("\n    " + facts.path("description").asText()).stripTrailing();
  }

  // A node's own row has its name beside its id.
  private static boolean isOwnId(String key, JsonNode facts) {
    return key.equals("node") && facts.has("name");
  }

  private static String text(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], TerminalText.width(row.get(i)));
      }
    }
    StringBuilder out = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.size(); i++) {
        line.append(TerminalText.pad(row.get(i), widths[i] + 2));
      }
      out.append(line.toString().stripTrailing()).append('\n');
    }
    return out.toString().stripTrailing();
  }

  /** The API keeps the state "lost" for a removed node. */
  private static JsonNode valueOf(String key, JsonNode facts) {
    boolean removed =
        key.equals("state")
            && facts.path("removed").asBoolean()
            && facts.path(key).asText().equals("lost");
    return removed ? TextNode.valueOf("removed") : facts.path(key);
  }

  private static String cell(String column, JsonNode facts, Display display) {
    JsonNode value = valueOf(column, facts);
    if (column.equals("age") && value.isMissingNode()) {
      return ORIGINS.stream()
          .flatMap(origin -> Display.instant(facts.path(origin)).stream())
          .findFirst()
          .map(time -> Durations.age(time, display.now()))
          .orElse("");
    }
    Optional<Instant> time = Display.instant(value).filter(_ -> RELATIVE.contains(column));
    if (time.isPresent()) {
      return Durations.relative(time.get(), display.now());
    }
    return (value.isArray() ? value.valueStream() : Stream.of(value))
        .map(part -> isOwnId(column, facts) ? part.asText() : display.value(column, part))
        // The first line of a failure is its summary; describe shows the others.
        .map(text -> column.equals("reason") ? text.lines().findFirst().orElse("") : text)
        // A sentence keeps its ids, and a task its name.
        .map(text -> text.contains(" ") || column.equals("task") ? text : shortened(text))
        .map(TerminalText::line)
        .collect(Collectors.joining(" "));
  }

  /** The text with the ids of nodes, keys and content cut to short prefixes. */
  public static String shortened(String text) {
    return NodeNames.ID.matcher(text).replaceAll(id -> id.group().substring(0, SHORT_ID));
  }
}
