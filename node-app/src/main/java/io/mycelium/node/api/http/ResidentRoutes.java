package io.mycelium.node.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.Selector;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.TaskJson;
import io.mycelium.node.api.FleetCommands;
import io.mycelium.node.api.ResidentOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The routes that add and remove residents. */
final class ResidentRoutes {
  /** The path that takes a resident in its body. */
  static final String PATH = "/v1/residents";

  private static final List<String> OWN = List.of("name", "on", "replace");
  private static final List<String> OF_TASKS =
      List.of("component", "versions", "operation", "input", "input-json", "options");

  private ResidentRoutes() {}

  static List<Route> over(FleetCommands commands) {
    return List.of(
        new Route(
            "POST",
            PATH,
            Access.OPERATOR,
            Routes.MAX_TASK_BYTES,
            request -> Routes.outcome(commands.addResident(read(request.body()), request.who()))),
        new Route(
            "POST",
            PATH + "/{resident}/remove",
            Access.OPERATOR,
            0,
            request ->
                Routes.outcome(
                    commands.removeResident(
                        new ResidentName(request.path("resident")), request.who()))));
  }

  private static ResidentOrder read(byte[] body) {
    JsonNode fields = Json.readObject(body, "the resident");
    ObjectNode task = Json.MAPPER.createObjectNode().put("id", "resident");
    fields.forEachEntry(
        (name, value) -> {
          if (OF_TASKS.contains(name)) {
            task.set(name, value);
          } else if (!OWN.contains(name)) {
            throw new IllegalArgumentException(
                "the resident has the unknown field '%s'".formatted(name));
          }
        });
    if (fields.hasNonNull("replace") && !fields.get("replace").isBoolean()) {
      throw new IllegalArgumentException(
          "field 'replace' is %s, not true or false".formatted(fields.get("replace")));
    }
    return new ResidentOrder(
        new ResidentName(fields.path("name").asText("")),
        Selector.parse(fields.path("on").asText(""), NodeId::new),
        TaskJson.read(Json.write(task).getBytes(StandardCharsets.UTF_8)),
        fields.path("replace").asBoolean());
  }
}
