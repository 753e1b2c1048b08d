package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.routes.DrainWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that drain and resume a node only follow the work of the node that they ask. */
final class NodeDrainTest {
  private static final String NODE = "a".repeat(64);

  @TempDir private static Path temp;
  private final List<String> steps = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"--wait", "--wait --force", "--move --force"})
  void drain_whoseGuardAnOlderNodeWouldIgnore_isRefused(String options) throws IOException {
    ScriptedNode.Ran ran = run("drain " + options, "none", "move");

    assertThat(ran.code()).isOne();
    assertThat(ran.said()).contains("older version", "Nothing was changed");
    assertThat(steps).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          drain                | note  | 0 | note: a last copy
          resume               | note  | 0 | note: a last copy
          drain --wait         | tasks | 1 | still has 1 tasks after 300 s.* use --move
          drain --wait         | early | 1 | ended early: resumed
          drain --wait --force | note  | 0 | note: a last copy
          drain --move         | held  | 1 | drained, but a last copy. --force
          drain --move --force | note  | 0 | note: a last copy
          drain --move --force | tasks | 1 | still has 1 tasks [(]t[)]; .* or on-cut-off
          drain --move         | early | 1 | ended early: resumed
          drain --move         | none  | 0 | drained: +true
          """)
  void command_onlyFollows_aNodeThatDoesTheWork(String command, String end, int code, String said)
      throws IOException {
    ScriptedNode.Ran ran = run(command, end, "move", "force");

    assertThat(ran.code()).as(ran.said()).isEqualTo(code);
    assertThat(ran.said())
        .containsPattern(said)
        .containsOnlyOnce("migrating")
        .doesNotContain("work");
    assertThat(steps).hasSize(2);
  }

  private ScriptedNode.Ran run(String command, String end, String... parameters)
      throws IOException {
    Object known = Stream.of(parameters).map(name -> Map.of("name", name)).toList();
    Object api =
        Map.of(
            "paths", Map.of("/v1/nodes/{node}/drain", Map.of("post", Map.of("parameters", known))));
    BiFunction<String, JsonNode, Object> script =
        (path, _) ->
            path.equals("/openapi.json")
                ? api
                : path.matches(".*/(drain|resume)") ? progress(path, end) : items();
    try (var node = new ScriptedNode(temp.resolve("fleet"), script)) {
      return node.run("node %s %s".formatted(command, NODE));
    }
  }

  private Object progress(String path, String end) {
    steps.add(path);
    String outcome = end.matches("note|none") ? "done" : "failed";
    var work =
        new DrainWork(
            steps.size() == 1 ? "running" : outcome,
            List.of(new DrainWork.DrainLine("migrating", null)),
            0,
            end.matches("note|held") ? List.of("a last copy") : List.of(),
            end.equals("tasks") ? List.of("t") : List.of(),
            end.equals("early") ? "resumed" : "");
    return resource(NODE, Map.of("drained", path.endsWith("drain"), "work", work));
  }
}
