package io.mycelium.cli;

import static io.mycelium.cli.ScriptedNode.items;
import static io.mycelium.cli.ScriptedNode.resource;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VmCommandTest {
  private static final String ASKED = "a".repeat(64);
  private static final String HOST = "b".repeat(64);

  @TempDir private static Path temp;
  private final List<JsonNode> submitted = new CopyOnWriteArrayList<>();

  @Test
  void start_whoseMachineRunsElsewhereThanAsked_fails() throws IOException {
    ScriptedNode.Ran ran = start(ASKED, 404);

    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.said()).contains("instead of");
    assertThat(submitted.getFirst().at("/options/node").asText()).isEqualTo(ASKED);
  }

  @Test
  void start_whileAnEarlierMachineOfTheNameDoesNotAnswer_submitsNoMachine() throws IOException {
    assertThat(start(HOST, 503).code()).isEqualTo(1);
    assertThat(submitted).map(task -> task.path("operation").asText()).containsExactly("check");
  }

  private ScriptedNode.Ran start(String on, int statusOfEarlier) throws IOException {
    Path spec = Files.writeString(temp.resolve("web.yaml"), "name: web");
    try (var node =
        new ScriptedNode(
            temp.resolve("fleet"), (path, task) -> answer(path, task, statusOfEarlier))) {
      return node.run("vm start %s --on %s".formatted(spec, on));
    }
  }

  private Object answer(String path, JsonNode task, int statusOfEarlier) {
    if (task.has("id")) {
      submitted.add(task);
    }
    if (path.startsWith("/v1/tasks/vm-check")) {
      return resource("check", Map.of("state", "succeeded", "result", "{\"name\": \"web\"}"));
    }
    if (path.endsWith("/tables/machines") && submitted.size() == 2) {
      return items(
          resource(
              "web",
              Map.of("machine", "web", "task", "vm.web.1", "state", "running", "node", HOST)));
    }
    if (!path.equals("/v1/tasks/vm.web.1")) {
      return items();
    }
    return submitted.size() < 2
        ? statusOfEarlier
        : resource(
            "vm.web.1", Map.of("state", "running", "node", HOST, "reason", "running; booted"));
  }
}
