package io.mycelium.node.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.Json;
import java.util.Optional;

/** Decisions about a Node object of Kubernetes. */
record NodeObject(JsonNode json) {
  /** Tells a drain's cordon from an administrator's, which a resume must leave. */
  private static final String CORDONED = "mycelium.io/cordoned";

  /** The merge patch that makes the cordon follow the drain, if one is needed. */
  Optional<JsonNode> patch(boolean drained) {
    boolean needed =
        drained
            ? !json.at("/spec/unschedulable").asBoolean()
            : json.at("/metadata/annotations").has(CORDONED);
    if (!needed) {
      return Optional.empty();
    }
    ObjectNode patch = Json.MAPPER.createObjectNode();
    patch
        .putObject("metadata")
        .put("resourceVersion", json.at("/metadata/resourceVersion").asText())
        .putObject("annotations")
        .put(CORDONED, drained ? "drained" : null);
    patch.putObject("spec").put("unschedulable", drained);
    return Optional.of(patch);
  }

  /** The kubelet's reason why the node is not ready; empty if it is ready. */
  Optional<String> whyNotReady() {
    for (JsonNode condition : json.at("/status/conditions")) {
      if (condition.path("type").asText().equals("Ready")) {
        return condition.path("status").asText().equals("True")
            ? Optional.empty()
            : Optional.of(KubernetesException.quoted(condition.path("message").asText()));
      }
    }
    return Optional.of("its kubelet has not reported yet");
  }
}
