package io.mycelium.node.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.node.api.ResourceKind;
import io.mycelium.node.api.http.Json;
import io.mycelium.node.cli.client.ApiClient;
import io.mycelium.node.cli.client.Names;
import java.io.PrintWriter;
import java.util.Map;

/** Starts the consensus groups at their first use, since they take memory on every sclerotium. */
final class ConsensusResident {
  private static final String COMPONENT = "advanced-consensus";
  private static final String NAME = "consensus";
  private static final String OPERATION = "serve";

  private ConsensusResident() {}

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
