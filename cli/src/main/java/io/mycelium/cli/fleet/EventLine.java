package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.Table;
import io.mycelium.cli.output.TerminalText;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One event as one line of text. */
final class EventLine {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("MMM dd HH:mm:ss", Locale.ENGLISH);

  /** The columns for the index, the time and the longest type, with the spaces between them. */
  private static final int FIXED_COLUMNS = 56;

  private static final int MIN_ENTITY_COLUMNS = 24;
  private static final int ENTITY_COLUMNS = 33;
  private static final int TYPE_COLUMNS = 26;
  private static final int MIN_DETAIL_COLUMNS = 12;

  private EventLine() {}

  /** Index, time, entity, type, and as many of the event's fields as fit the width. */
  static String fitted(JsonNode event, Display display, int width, ZoneId zone) {
    JsonNode facts = event.path("facts");
    int room = Math.max(MIN_ENTITY_COLUMNS, width - FIXED_COLUMNS);
    String entity = shown(display.named(facts.path("entity").asText()));
    String head =
        "%5s %s %s %s"
            .formatted(
                shown(event.path("name").asText()),
                Display.instant(facts.path("at"))
                    .map(at -> TIME.format(at.atZone(zone)))
                    .orElse(""),
                TerminalText.pad(TerminalText.cut(entity, room), Math.min(room, ENTITY_COLUMNS)),
                TerminalText.pad(shown(facts.path("type").asText()), TYPE_COLUMNS));
    List<String> fields = new ArrayList<>();
    if (facts.has("task") && !entity.startsWith("Task|")) {
      fields.add("task=" + facts.path("task").asText());
    }
    facts
        .path("event")
        .forEachEntry(
            (key, value) -> {
              if (value.isValueNode() && !value.asText().isEmpty() && !key.equals("task")) {
                fields.add(key + "=" + Display.withoutFrames(display.value(key, value)));
              }
            });
    if (facts.has("principal")) {
      fields.add("principal=" + display.named(facts.path("principal").asText()));
    }
    String details =
        width - head.length() < MIN_DETAIL_COLUMNS ? "" : shown(String.join(" ", fields));
    return TerminalText.cut((head + " " + details).stripTrailing(), width);
  }

  /** All facts, with whole ids. */
  static String wide(JsonNode event) {
    StringBuilder line = new StringBuilder(event.path("name").asText());
    event
        .path("facts")
        .forEachEntry(
            (key, value) ->
                line.append(
                    "  %s=%s".formatted(key, value.isValueNode() ? value.asText() : value)));
    return TerminalText.line(line.toString());
  }

  private static String shown(String text) {
    return TerminalText.line(Table.shortened(text));
  }
}
