package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs declared commands against a scripted node. */
final class DeclaredCommandsTest {
  private static final String HELLO =
      """
      {"description": "100% ${env:HOME} @|red x|@ \\u001b[2J",
       "commands": [
        {"name": "greet", "description": "Greets.", "run": "greet", "print": "{result.greeting}",
         "options": [{"name": "NAME", "description": "%n ${env:HOME}"},
                     {"name": "--times", "type": "number", "default": "2"},
                     {"name": "--tone", "default": "${env:HOME}"}]},
        {"name": "raw", "description": "", "run": "greet"}]}
      """;
  private static final String NODE = "a".repeat(64);

  @TempDir Path data = Path.of("");
  private final List<JsonNode> submitted = new CopyOnWriteArrayList<>();

  /** A node whose tasks end at once with these facts, and whose table has these rows in turn. */
  private ScriptedNode node(Function<String, Map<String, Object>> ofOperation, List<Object> tables)
      throws IOException {
    JsonNode hello = Json.MAPPER.readTree(HELLO);
    AtomicInteger read = new AtomicInteger();
    return new ScriptedNode(
        data,
        (path, body) -> {
          if (path.equals("/v1/extensions")) {
            return items(
                Stream.of("hello", "status", "vm")
                    .map(name -> resource(name, Map.of("extension", hello)))
                    .toArray());
          }
          if (path.contains("/tables/")) {
            return tables.get(Math.min(read.getAndIncrement(), tables.size() - 1));
          }
          if (path.equals("/v1/components/hello")) {
            return resource("hello", Map.of());
          }
          if (!path.equals("/v1/tasks")) {
            return 500;
          }
          submitted.add(body);
          return resource(
              body.path("id").asText(), ofOperation.apply(body.path("operation").asText()));
        });
  }

  private ScriptedNode answering(String result) throws IOException {
    return node(_ -> succeeded(result), List.of());
  }

  private static Map<String, Object> succeeded(String result) {
    return Map.of("operation", "any", "state", "succeeded", "result", result.replace('\'', '"'));
  }

  private static Object machine(String state) {
    return items(
        resource(
            "web",
            Map.of(
                "machine",
                "web",
                "state",
                state,
                "node",
                NODE,
                "task",
                "vm.web.1",
                "detail",
                "",
                "ended",
                false)));
  }

  private String input(int index) throws IOException {
    return new String(submitted.get(index).path("input").binaryValue(), UTF_8);
  }

  @Test
  void command_sendsTypedOptions_andPrintsTheResultAsText() throws IOException {
    try (ScriptedNode node = answering("{'greeting': 'Hi {name} \\u001b[2J'}")) {
      ScriptedNode.Ran ran = node.run("hello greet Ada");

      assertThat(ran.code()).as(ran.said()).isZero();
      assertThat(ran.said()).startsWith("Hi {name} ").doesNotContain("\033");
      assertThat(submitted.getFirst().path("component").asText()).isEqualTo("hello");
      assertThat(input(0)).isEqualTo("{\"name\":\"Ada\",\"times\":2,\"tone\":\"${env:HOME}\"}");
      assertThat(node.run("hello greet Ada -o JSON").said()).contains("\"greeting\" : \"Hi");
      assertThat(node.run("hello raw").said()).startsWith("greeting:");
    }
  }

  @Test
  void run_printsAResultWithOneLineEnd_whetherOrNotItHasItsOwn() throws IOException {
    for (String result : List.of("a\n\nb", "a\n\nb\n", "a\r\n\r\nb\r\n")) {
      try (ScriptedNode node = answering(result)) {
        assertThat(node.run("run hello raw").said()).isEqualTo("a\n\nb\n");
      }
    }
  }

  @Test
  void wrongArguments_areUsageErrors_andSubmitNothing() throws IOException {
    try (ScriptedNode node = answering("{}")) {
      assertThat(node.run("hello greet Ada --times many").said()).contains("--times", "many");
      assertThat(node.run("hello greet").code()).isEqualTo(2);
      assertThat(node.run("hello wave").code()).isEqualTo(2);
      assertThat(submitted).isEmpty();
    }
  }

  @Test
  void help_showsTheDeclaredText_withoutReadingTheEnvironment() throws IOException {
    try (ScriptedNode node = answering("{}")) {
      String help = node.run("hello --help").said() + node.run("hello greet --help").said();

      assertThat(help)
          .contains("100% $ {env:HOME}", "red x", "%n $ {env:HOME}", "--times=TIMES")
          .doesNotContain("\033");
      assertThat(node.run("--help").said()).contains("hello", "volume");
    }
  }

  @Test
  void declaredVerb_doesNotShadowABuiltInOne() throws IOException {
    try (ScriptedNode node = answering("{}")) {
      assertThat(node.run("status greet Ada").code()).isEqualTo(2);
      assertThat(node.run("vm greet Ada").code()).isEqualTo(2);
      assertThat(node.run("--help").said()).containsOnlyOnce("100%");
      assertThat(submitted).isEmpty();
    }
  }

  @Test
  void failedTask_showsItsMessage() throws IOException {
    Map<String, Object> failed =
        Map.of("operation", "any", "state", "failed", "reason", "a.B: no", "message", "no");
    try (ScriptedNode node = node(_ -> failed, List.of())) {
      assertThat(node.run("hello greet Ada"))
          .isEqualTo(new ScriptedNode.Ran(1, "mycelium: no" + System.lineSeparator()));
    }
  }

  @Test
  void fleetThatFails_isNamed_forKnownAndUnknownVerbs() throws IOException {
    try (ScriptedNode node = new ScriptedNode(data, (_, _) -> 403)) {
      assertThat(node.run("hello greet").said())
          .contains("commands of components are unknown: status 403");
      assertThat(node.run("volume list").said()).startsWith("mycelium: status 403");
      assertThat(node.run("vm start --help").said()).contains("SPEC");
    }
  }

  @Test
  void vmPause_waitsForTheRow() throws IOException {
    try (ScriptedNode node =
        node(
            _ -> succeeded("{}"),
            List.of(machine("running"), machine("running"), machine("paused")))) {
      assertThat(node.run("vm pause WEB --timeout 7").said())
          .isEqualToIgnoringNewLines("machine web is paused");
      assertThat(input(0)).isEqualTo("{\"name\":\"web\",\"seconds\":7}");
    }
  }

  @Test
  void vmPause_ofAMachineThatStarts_submitsNothing() throws IOException {
    try (ScriptedNode node = node(_ -> succeeded("{}"), List.of(machine("starting")))) {
      assertThat(node.run("vm pause web").said()).contains("machine web is starting; try again");
      assertThat(submitted).isEmpty();
    }
  }

  @Test
  void volumeList_joinsPages() throws IOException {
    List<String> pages =
        List.of("{'items': [{'name': 'a'}], 'more': true}", "{'items': [{'name': 'b'}]}");
    try (ScriptedNode node = node(_ -> succeeded(pages.get(submitted.size() - 1)), List.of())) {
      assertThat(node.run("volume list").said().lines()).endsWith("a", "b");
      assertThat(input(1)).isEqualTo("{\"snapshots\":false,\"after\":\"a\"}");
      assertThat(submitted.getFirst().path("kind").asText()).isEqualTo("manage-storage");
    }
  }

  @Test
  void volumeVerify_failsUnlessAllCopiesWereCompared() throws IOException {
    try (ScriptedNode node =
        answering("{'name': 'a', 'replicas': 2, 'compared': ['x'], 'detail': 'down'}")) {
      ScriptedNode.Ran ran = node.run("volume verify a");

      assertThat(ran.code()).isOne();
      assertThat(ran.said()).contains("only 1 of 2 copies could be compared: down");
    }
  }

  @Test
  void volumeFiles_areCheckedBeforeAnyTask(@TempDir Path folder) throws IOException {
    Path blocks = Files.writeString(folder.resolve("blocks"), "MYCELSN1 and more");
    try (ScriptedNode node = answering("{}")) {
      assertThat(node.run("volume export s " + blocks).said()).contains("exists; name a new file");
      assertThat(node.run("volume import s " + blocks).said()).contains("is no raw image");
      assertThat(node.run("volume import s " + folder).said()).contains("is empty or no file");
      assertThat(node.run("volume recover v").said())
          .contains("give one of --from NODE [--put-back N]");
      assertThat(submitted).isEmpty();
    }
  }
}
