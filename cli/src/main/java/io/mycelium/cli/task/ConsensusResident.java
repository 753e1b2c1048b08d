package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.Display;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.stream.Collectors;

/** Starts the consensus groups at their first use, since they take memory on every sclerotium. */
final class ConsensusResident {
  private static final String COMPONENT = "advanced-consensus";
  private static final String NAME = "consensus";
  private static final String OPERATION = "serve";

  private ConsensusResident() {}

  /** Why members do not run, as lines to append to a failure; the component can't see that. */
  static String problems(String component, ApiClient client) {
    if (!component.equals(COMPONENT)) {
      return "";
    }
    try {
      return problems(client.get(Names.path(ResourceKind.RESIDENTS)).path("items"));
    } catch (RefusedException _) {
      // The task's own failure is reported without them.
      return "";
    }
  }

  static String problems(JsonNode residents) {
    return residents
        .valueStream()
        .filter(each -> Names.fact(each, "component").equals(COMPONENT))
        .flatMap(each -> each.path("facts").path("tasks").valueStream())
        .filter(task -> !task.path("state").asText().equals("running"))
        .map(
            task ->
                "%nthe member on node %s is %s: %s"
                    .formatted(
                        task.path("node").asText(),
                        task.path("state").asText(),
                        Display.withoutFrames(task.path("reason").asText())))
        .collect(Collectors.joining());
  }

  /** Adds the resident that this operation needs, unless the component has one. */
  static void ensureFor(String component, String operation, ApiClient client, PrintWriter err) {
    if (!component.equals(COMPONENT) || operation.equals(OPERATION)) {
      return;
    }
    String path = Names.path(ResourceKind.RESIDENTS);
    boolean exists =
        client
            .get(path)
            .path("items")
            .valueStream()
            .anyMatch(
                each ->
                    Names.fact(each, "component").equals(COMPONENT)
                        || Names.fact(each, "resident").equals(NAME));
    if (!exists) {
      err.printf("adding the resident '%s', which runs %s on the sclerotia%n", NAME, COMPONENT)
          .flush();
      Map<String, String> rule =
          Map.of("name", NAME, "component", COMPONENT, "operation", OPERATION, "on", "sclerotia");
      var _ = client.postIdempotent(path, Json.write(rule).getBytes(UTF_8));
    }
  }
}
