package io.mycelium.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.bundle.YamlField;
import io.mycelium.cli.output.TerminalWriter;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.FleetFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class FleetDocumentTest {
  private static final String RESIDENT =
      "residents:\n  a:\n    component: c\n    operation: o\n    on: all\n";

  @TempDir Path folder;

  @Test
  void webhook_takesItsUrlFromTheEnvironment_andAFileWithoutOneHasNoSuchField() throws IOException {
    FleetDocument document =
        FleetDocument.of(YamlField.documents(Path.of("f"), "notify: {ops: {url-env: OPS}}"));

    assertThat(document.withUrls(Map.of("OPS", "http://h")::get).file().webhooks())
        .isEqualTo(Map.of("ops", new FleetFile.WebhookEntry("http://h", "", "json", true, null)));
    assertThatThrownBy(() -> document.withUrls(_ -> null))
        .hasMessageContainingAll("line 1", "OPS is not set");
    assertThat(Json.write(read(RESIDENT.getBytes(UTF_8)))).doesNotContain("notify");
  }

  @Test
  void read_keepsTextsAsWritten_inEveryEncoding() throws IOException {
    String text =
        "---\n"
            + RESIDENT
            + "    input: {a: no, b: 1.10, c: 010, d: 2, e: '2', f: [true, 1.5]}\n---\nschedules:\nsettings: {all: {'c:v': 1.10}}\n---\nsettings: {all: {'c:w': no}}\n---\n";
    FleetFile file = read(text.getBytes(UTF_8));

    assertThat(Json.write(file.residents()))
        .contains(
            "{\"a\":\"no\",\"b\":\"1.10\",\"c\":\"010\",\"d\":2,\"e\":\"2\",\"f\":[true,1.5]}");
    assertThat(file.settings()).isEqualTo(Map.of("all", Map.of("c:v", "1.10", "c:w", "no")));
    assertThat(read((Character.toString(0xfeff) + text.replace("\n", "\r\n")).getBytes(UTF_8)))
        .isEqualTo(file);
    assertThat(read(text.getBytes(StandardCharsets.UTF_16))).isEqualTo(file);
  }

  @Test
  void read_followsMergeKeys_alsoToManyEntries() throws IOException {
    StringBuilder merged =
        new StringBuilder(
            "x-a: &a {component: c, on: x, <<: *a}\nx-b: &b {component: x, operation: o}\nresidents:\n");
    StringBuilder plain = new StringBuilder("residents:\n");
    for (int i = 0; i < 60; i++) {
      merged.append("  r%d: {<<: [*a, *b], on: all}\n".formatted(i));
      plain.append("  r%d: {component: c, operation: o, on: all}\n".formatted(i));
    }

    assertThat(read(merged.toString().getBytes(UTF_8)))
        .isEqualTo(read(plain.toString().getBytes(UTF_8)));
  }

  @Test
  void read_namesTheLineAndTheRemedy() {
    Map.of(
            RESIDENT + "    verisons: 1",
            "line 6.*Did you mean 'versions'",
            RESIDENT + "    batch: two",
            "line 6.*'two' is not a whole number",
            RESIDENT + "    input: &x [*x]",
            "line 6.*24 levels",
            RESIDENT + "    <<: batch",
            "line 6.*expected lines like",
            RESIDENT + "---\n" + RESIDENT,
            "line 8.*also in .*line 2",
            "services:\n  web: {component: c, operation: o}",
            "line 2.*'port' is missing",
            "settings: {all: {cpus: }}",
            "line 1.*has no value",
            "service: {}",
            "line 1.*Did you mean 'services'",
            "# nothing\n---\n",
            "is empty")
        .forEach(
            (text, error) ->
                assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageFindingMatch(error));
  }

  @Test
  void write_givesAFileThatReadsBackEqual() throws IOException {
    List<String> texts =
        new ArrayList<>(
            List.of(
                "",
                "no",
                "null",
                "~",
                "1.10",
                "2",
                "-0.0",
                "1.0E10",
                "true",
                "<<",
                "a: b",
                " x ",
                "a\r\nb\n",
                "*",
                "'\"\\"));
    IntStream.of(0, 0x1b, 0x85, 0xe4, 0x2028, 0x202e, 0xfeff, 0x1f600, 0xe0041)
        .forEach(point -> texts.add("a" + Character.toString(point)));
    for (String text : texts) {
      JsonNode input =
          Json.MAPPER
              .createObjectNode()
              .put(text, text)
              .put("number", 10_000_000_000L)
              .putNull("nothing");
      FleetFile file =
          new FleetFile(
              Map.of(),
              Map.of(
                  "a", new FleetFile.ResidentEntry("c", "o", "*", input, null, Map.of(), "all", 1)),
              Map.of(),
              Map.of(),
              Map.of("all", Map.of("c:k", text)),
              null);
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      try (TerminalWriter out = new TerminalWriter(printed, UTF_8)) {
        out.write(YamlRecords.write(file));
      }

      assertThat(printed.toString(UTF_8))
          .contains("services: {}")
          .doesNotContain("batch", "versions", "options");
      assertThat(read(printed.toByteArray())).isEqualTo(file);
    }
  }

  private FleetFile read(byte[] content) throws IOException {
    Path file = Files.write(folder.resolve("fleet.yaml"), content);
    return CommandLine.populateCommand(new FleetFileOptions(), "-f", file.toString()).read().file();
  }

  @Test
  void service_withoutHostNames_isSentWithoutTheField() throws IOException {
    String service = "services:\n  web:\n    component: c\n    operation: o\n    port: 80\n";

    assertThat(Json.write(read(service.getBytes(UTF_8)))).doesNotContain("hosts");
    assertThat(Json.write(read((service + "    hosts: [a.example, no]").getBytes(UTF_8))))
        .contains("\"hosts\":[\"a.example\",\"no\"]");
  }

  @Test
  void input_withTags_hasTheirTypes() throws IOException {
    String input = "    input: [!!float 0.20, !!float 5e-8, !!int 007, !!str 5, '0.20', '5e-8']";
    FleetFile file = read((RESIDENT + input).getBytes(UTF_8));

    assertThat(Json.write(file)).contains("[0.20,5E-8,7,\"5\",\"0.20\",\"5e-8\"]");
  }

  @Test
  void input_withANumberThatStaysAString_hasAWarning() {
    String text = RESIDENT + "    input: {a: [0.20, 0.5, '1.10', no]}\n    options: {cpus: 0.50}";

    assertThat(FleetDocument.of(YamlField.documents(Path.of("f"), text)).warnings())
        .singleElement()
        .asString()
        .contains("line 6", "0.20 stays a string; write !!float 0.20");
  }

  @Test
  void pipeline_keepsItsTagsForTheRunner_andStaysJsonWithoutAny() throws IOException {
    String entry = RESIDENT.replace("component: c", "component: pipelines") + "    input: ";

    assertThat(Json.write(read((entry + "{a: 0.0001, b: null, c: 0.20}").getBytes(UTF_8))))
        .contains("{\"a\":0.0001,\"b\":null,\"c\":\"0.20\"}");
    assertThat(
            Json.write(
                read((entry + "{a: !!float 0.20, b: [!!null null, null, x]}").getBytes(UTF_8))))
        .contains(Json.write("{\"a\": !!float 0.20, \"b\": [!!null null, null, \"x\"]}"));
  }

  @Test
  void read_beyondALimit_stopsThere_andNamesTheLine() {
    // The parser would refuse this, if it got so far.
    String unread = "\n\n  a: b\n\t";
    Map.of(
            "settings:\n  all:\n"
                + lines(4_000, "    a:k%d: v")
                + "  zone=z:\n"
                + lines(900, "    a:k%d: v"),
            "line 4100: 'settings' has more than 4096 entries, which is the limit",
            "services:\n" + lines(200, "  a%d: {}") + "---\nservices:\n" + lines(200, "  b%d: {}"),
            "line 260: 'services' has more than 256 entries",
            "x-list:\n" + lines(60_000, "- %d"),
            "line 50002: 'x-list' has more than 50000 entries",
            RESIDENT + "    input: " + "[".repeat(5_000),
            "line 6: it is nested more than 50 levels deep, which is the limit; give",
            RESIDENT + "    input: " + "x".repeat(600_000),
            "line 6: a word or a line of text has more than 524288 characters")
        .forEach(
            (text, error) ->
                assertThatThrownBy(() -> read((text + unread).getBytes(UTF_8)))
                    .hasMessageContaining(error));
  }

  @Test
  void read_takesTheMostSettings_andCountsThoseOfAliases() throws IOException {
    String most = "settings:\n  all: &a\n" + lines(4_096, "    a:k%d: v");
    assertThat(read(most.getBytes(UTF_8)).settings().get("all")).hasSize(4_096);

    assertThatThrownBy(() -> read((most + "  zone=z: *a").getBytes(UTF_8)))
        .hasMessageContaining("more than 4096 entries");
    String texts =
        "x-a: &a %s\n%s    input: [%s]".formatted("x".repeat(99_999), RESIDENT, "*a,".repeat(999));
    assertThatThrownBy(() -> read(texts.getBytes(UTF_8)))
        .hasMessageContaining("more than 16777216 characters");
  }

  @Test
  void warning_ofManyValues_isGivenOnce_andManyWarningsAreCut() {
    String text =
        RESIDENT + "    input:\n" + lines(900, "      a%d: 0.20") + lines(900, "      b%d: 1.%<d0");

    List<String> warnings = FleetDocument.of(YamlField.documents(Path.of("f"), text)).warnings();

    assertThat(warnings.getFirst()).contains("line 7", "0.20 stays", "(and 899 more like it)");
    assertThat(warnings).hasSize(51).last().asString().startsWith("and 851 more");
  }

  private static String lines(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(joining("\n", "", "\n"));
  }
}
