package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.exec.Sandbox;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** How the nodes of a machine confine programs, by their capabilities. */
final class ConfinementReport {
  private final Map<String, List<String>> nodesByText = new LinkedHashMap<>();
  private boolean failing;
  private boolean open;

  /** Adds a node by the facts of its description. */
  void add(String node, JsonNode facts) {
    String sandbox = KubernetesReport.remedy(facts, Sandbox.CAPABILITY);
    failing |= sandbox.startsWith(Sandbox.REQUIRED);
    open |= !sandbox.isEmpty();
    String limits =
        has(facts, Confinement.CAPABILITY)
            ? "limits by control groups"
            : "limits by measurement, without control groups";
    if (has(facts, Sandbox.CAPABILITY)) {
      add(node, "bubblewrap sandbox, " + limits);
    } else if (sandbox.isEmpty() || sandbox.startsWith(Sandbox.REQUIRED)) {
      add(node, sandbox.isEmpty() ? "not reported" : sandbox);
    } else {
      add(
          node,
          "no sandbox, so programs can read the node's keys (%s), %s".formatted(sandbox, limits));
    }
  }

  /** Adds a node with a text that is no finding. */
  void add(String node, String text) {
    nodesByText.computeIfAbsent(text, _ -> new ArrayList<>()).add(node);
  }

  private static boolean has(JsonNode facts, String capability) {
    return facts
        .path("capabilities")
        .valueStream()
        .map(JsonNode::asText)
        .anyMatch(capability::equals);
  }

  /** Whether a node loads no programs, because it lacks a required sandbox. */
  boolean isFailing() {
    return failing;
  }

  /** Whether a node has no sandbox. */
  boolean isOpen() {
    return open;
  }

  String text() {
    return KubernetesReport.text(nodesByText);
  }
}
