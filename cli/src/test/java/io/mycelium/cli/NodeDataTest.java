package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.DrainWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The verbs of a node, in a fleet whose component {@code store} declares {@code mycelium.drain}. A
 * node of a released version leaves the steps to the command.
 */
final class NodeDataTest {
  private static final String NODE = "a".repeat(64);
  private static final String OTHER = "b".repeat(64);

  @TempDir private static Path temp;
  private final List<String> steps = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          drain                | last   | 0 | ORDER drain        | note: .* last copy of volume a; move it
          drain                | failed | 0 | ORDER drain        | note: store did not finish
          drain --wait         | last   | 1 | check              | volume a; move it.*--force
          drain --wait         | none   | 0 | check ORDER drain  |
          drain --wait --force | last   | 0 | ORDER drain        | note: .*volume a
          drain --move         | none   | 1 | ''                 | older version.*Nothing was changed
          resume               | last   | 0 | ORDER resume       |
          remove               | last   | 1 | check              | volume a; move it.*--force
          remove               | failed | 1 | check              | no answer.*--force
          remove               | other  | 1 | check              | no list 'last'.*--force
          remove               | none   | 0 | check ORDER removed |
          remove               | unused | 0 | check ORDER        |
          remove --force       | last   | 0 | ORDER removed      | had the last copy of volume a
          """)
  void command_runsItsSteps_andTakesNoLastCopyUnasked(
      String command, String store, int code, String expected, @Nullable String said)
      throws IOException {
    try (var node =
        new ScriptedNode(temp.resolve("fleet"), (path, task) -> answer(store, path, task))) {
      ScriptedNode.Ran ran = node.run("node %s %s".formatted(command, NODE));

      assertThat(ran.code()).as(ran.said()).isEqualTo(code);
      assertThat(String.join(" ", steps)).isEqualTo(expected);
      if (said == null) {
        assertThat(ran.said()).doesNotContain("note:");
      } else {
        assertThat(ran.said()).containsPattern(said);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          drain                | note  | 0 | note: a last copy
          resume               | note  | 0 | note: a last copy
          drain --move         | note  | 1 | drained, but a last copy. --force
          drain --move --force | note  | 0 | note: a last copy
          drain --move --force | tasks | 1 | still has 1 tasks after 10 s.* or on-cut-off
          drain --move         | early | 1 | ended early: resumed
          drain --move         | none  | 0 | drained: +true
          """)
  void command_onlyFollows_aNodeThatDoesTheWork(String command, String end, int code, String said)
      throws IOException {
    Object api =
        Map.of(
            "paths",
            Map.of(
                "/v1/nodes/{node}/drain",
                Map.of("post", Map.of("parameters", List.of(Map.of("name", "move"))))));
    BiFunction<String, JsonNode, Object> script =
        (path, _) ->
            path.equals("/openapi.json")
                ? api
                : path.matches(".*/(drain|resume)") ? progress(path, end) : items();
    try (var node = new ScriptedNode(temp.resolve("fleet"), script)) {
      ScriptedNode.Ran ran = node.run("node %s %s".formatted(command, NODE));

      assertThat(ran.code()).as(ran.said()).isEqualTo(code);
      assertThat(ran.said())
          .containsPattern(said)
          .containsOnlyOnce("migrating")
          .doesNotContain("work");
      assertThat(steps).hasSize(2);
    }
  }

  private Object progress(String path, String end) {
    steps.add(path);
    var work =
        new DrainWork(
            steps.size() == 1 ? "running" : "done",
            List.of(new DrainWork.DrainLine("migrating", null)),
            0,
            end.equals("note") ? List.of("a last copy") : List.of(),
            end.equals("tasks") ? List.of("t") : List.of(),
            end.equals("early") ? "resumed" : "");
    return resource(NODE, Map.of("drained", path.endsWith("drain"), "work", work));
  }

  private Object answer(String store, String path, JsonNode task) {
    if (task.has("input")) {
      steps.add(
          new String(Base64.getDecoder().decode(task.path("input").asText()), UTF_8)
              .replaceFirst("(?s).*\"step\" ?: ?\"(\\w+).*", "$1"));
    } else if (path.matches("/v1/releases|.*/(drain|resume)")) {
      steps.add("ORDER");
    }
    if (path.endsWith("/remove")) {
      return 404;
    }
    return switch (path) {
      case "/v1/components" ->
          items(
              resource(
                  "store",
                  Map.of(
                      "operations",
                      Map.of("mycelium.drain", ""),
                      "instances",
                      store.equals("unused") ? 0 : 1)));
      case "/v1/residents" -> items();
      case "/v1/tasks" -> items(resource("resident.store.1", Map.of("component", "store")));
      case "/v1/nodes" -> items(resource(OTHER, Map.of("state", "up")));
      default ->
          path.startsWith("/v1/tasks/") ? ended(store) : resource(NODE, Map.of("state", "lost"));
    };
  }

  private static Object ended(String store) {
    Object result =
        store.equals("other")
            ? Map.of()
            : Map.of(
                "last",
                store.equals("last") ? List.of("volume a") : List.of(),
                "remedy",
                "move it");
    String state = store.equals("failed") ? "failed" : "succeeded";
    return resource(
        "t", Map.of("state", state, "reason", "no answer", "result", Json.write(result)));
  }
}
