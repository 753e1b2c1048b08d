package io.mycelium.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.FakeFleet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NamedNodeRoutesTest {
  private static final String ID = FakeFleet.NODE.value();
  private final FakeFleet fleet = new FakeFleet();
  private final List<Route> routes =
      NamedNodeRoutes.over(
          Routes.over(fleet.api()),
          () -> new NodeNames(Map.of(ID, "node-1")),
          (_, _) -> Map.of(ID, Instant.EPOCH));

  private JsonNode call(String method, String path, String body) {
    Route route =
        routes.stream()
            .filter(each -> each.method().equals(method) && each.match(path).isPresent())
            .findFirst()
            .orElseThrow();
    ApiRequest request =
        new ApiRequest(
            route.match(path).orElseThrow(),
            Map.of(),
            body.getBytes(UTF_8),
            false,
            new Principal("test", Role.ADMIN));
    return Json.MAPPER.valueToTree(((ApiResponse.Json) route.handler().handle(request)).value());
  }

  @Test
  void names_areAcceptedInPathsAndBodies() {
    fleet.hasInstance(ID + "/hello");

    assertThat(call("GET", "/v1/nodes/node-1", "").at("/facts/name").asText()).isEqualTo("node-1");
    assertThat(call("GET", "/v1/nodes", "").at("/items/0/facts/created").asText())
        .isEqualTo("1970-01-01T00:00:00Z");
    assertThat(call("GET", "/v1/instances/node-1%2Fhello", "").path("name").asText())
        .isEqualTo(ID + "/hello");
    assertThat(call("POST", "/v1/nodes/NODE-1/drain", "").path("name").asText()).isEqualTo(ID);
    assertThat(
            call("POST", "/v1/components/a/pin", "{\"version\":\"1.0.0\",\"node\":\"abab\"}")
                .at("/facts/node")
                .asText())
        .isEqualTo(ID);
    assertThat(
            call("POST", "/v1/components/a/rollout", "{\"to\":\"1.0.0\",\"canaries\":[\"node-1\"]}")
                .at("/facts/canaries/0")
                .asText())
        .isEqualTo(ID);
    assertThatThrownBy(() -> call("POST", "/v1/nodes/node-7/drain", ""))
        .hasMessage("there is no node 'node-7' here: give its whole id or one of node-1");
  }

  @Test
  void task_takesPlainJson_withEveryDigit() {
    String input = "{\"name\":\"Zoë\",\"node\":\"x\",\"price\":1.10,\"pi\":3.14159265358979323846}";

    call(
        "POST",
        "/v1/tasks",
        "{\"id\":\"t\",\"options\":{\"node\":\"node-1\"},\"input-json\":" + input + "}");

    assertThat(fleet.submitted().getFirst().input()).asString(UTF_8).isEqualTo(input);
    assertThat(fleet.submitted().getFirst().options()).containsEntry("node", ID);
    assertThatThrownBy(
            () -> call("POST", "/v1/tasks", "{\"id\":\"u\",\"input\":\"\",\"input-json\":1}"))
        .hasMessageContaining("give one of them");
  }

  @Test
  void batch_takesTheNamesOfNodes() {
    call("POST", "/v1/task-batches", "{\"tasks\":[{\"id\":\"t\",\"node\":\"node-1\"}]}");

    assertThat(fleet.submitted().getFirst().options()).containsEntry("node", ID);
  }
}
