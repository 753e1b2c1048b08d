package io.mycelium.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.Durations;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableTest {
  private static final String NODE = "ab".repeat(32);
  private static final Display DISPLAY =
      new Display(
          () -> new NodeNames(Map.of(NODE, "node-1")), Instant.parse("2026-01-01T12:05:00Z"));

  private static JsonNode facts(String... pairs) {
    ObjectNode facts = Json.MAPPER.createObjectNode();
    for (int i = 0; i < pairs.length; i += 2) {
      facts.put(pairs[i], pairs[i + 1]);
    }
    return facts;
  }

  @Test
  void table_showsNamesAgesAndDurations_andEscapes() {
    JsonNode facts =
        facts(
            "instance",
            NODE + "/a",
            "zone",
            "x\033[2J\ny",
            "created",
            "2026-01-01T12:00:00Z",
            "reason",
            "silent for PT3S\nmore");
    JsonNode item = Json.MAPPER.createObjectNode().set("facts", facts);

    assertThat(
            Table.of(List.of("instance", "zone", "age", "reason"), List.of(item), DISPLAY).lines())
        .containsExactly(
            "INSTANCE  ZONE           AGE    REASON",
            "node-1/a  x\\u001b[2J\\ny  5 min  silent for 3 s");
  }

  @Test
  void facts_ofUsers_forgeNoLine_andAreNotReworded() {
    JsonNode facts =
        facts("operation", "x\r\nstate: ok\233", "result", "PT3S " + NODE + "\nstate: ok");

    assertThat(Table.facts(facts, DISPLAY, false).lines())
        .containsExactly(
            "operation:  x\\r\\nstate: ok\\u009b",
            "result:     PT3S " + NODE,
            "            state: ok");
  }

  @Test
  void failedTask_showsItsMessageFirst_andFramesOnRequest() {
    JsonNode facts =
        facts(
            "task", "t", "state", "failed", "reason", "boom\n  at a.B.c(B.java:1)\ncaused by full");

    assertThat(Table.facts(facts, DISPLAY, false).lines())
        .containsExactly(
            "reason:  boom",
            "         caused by full",
            "task:    t",
            "state:   failed",
            "trace:   mycelium describe task t --trace");
    assertThat(Table.facts(facts, DISPLAY, true)).contains("at a.B.c(B.java:1)");
  }

  @Test
  void terminalWriter_keepsJsonReadable_inEveryCharset() throws IOException {
    String text = "é€\177\233" + (char) 0x202e;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Writer out = new TerminalWriter(bytes, StandardCharsets.ISO_8859_1)) {
      out.write(Json.write(text));
    }
    String written = bytes.toString(StandardCharsets.ISO_8859_1);

    assertThat(written).isEqualTo("\"é\\u20ac\\u007f\\u009b\\u202e\"");
    assertThat(Json.MAPPER.readTree(written).asText()).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"PT3S,3 s", "PT0.2S,200 ms", "PT0S,0 s", "PT1H30M,1 h 30 min", "PT168H,7 d"})
  void duration_isShownInAFormThatCanBeTyped(Duration duration, String text) {
    assertThat(Durations.inMessage("within " + duration + ".")).isEqualTo("within " + text + ".");
    assertThat(Durations.parse(text)).isEqualTo(duration);
    assertThat(Durations.inMessage("like " + duration)).isEqualTo("like " + duration);
  }
}
