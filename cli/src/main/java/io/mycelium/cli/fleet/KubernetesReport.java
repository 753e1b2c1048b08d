package io.mycelium.cli.fleet;

import io.mycelium.actors.wording.StoredCode;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.machine.settings.KubernetesSettings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The state of the capability {@code kubernetes} on the nodes of a machine. */
final class KubernetesReport {
  private final Map<String, List<String>> nodesByText = new LinkedHashMap<>();
  private boolean failing;
  private boolean off;

  /** Adds a node by the facts of its description. */
  void add(String node, NodeFacts.Capabilities facts) {
    String remedy = remedy(facts, KubernetesSettings.CAPABILITY);
    if (StoredCode.TURNED_OFF.isIn(remedy)) {
      off = true;
      add(node, (remedy + "; " + remedy(facts, "k3s")).replaceFirst("; $", ""));
    } else if (!remedy.isEmpty()) {
      failing = true;
      add(node, remedy);
    } else {
      boolean has = facts.capabilities().contains(KubernetesSettings.CAPABILITY);
      add(node, has ? "ready" : "not reported");
    }
  }

  /** Adds a node with a text that is no finding. */
  void add(String node, String text) {
    nodesByText.computeIfAbsent(text, _ -> new ArrayList<>()).add(node);
  }

  /** The reason why a node lacks a capability; empty if the node gives none. */
  static String remedy(NodeFacts.Capabilities facts, String capability) {
    return facts.missingCapabilities().stream()
        .filter(missing -> missing.capability().equals(capability))
        .map(NodeFacts.MissingCapability::remedy)
        .findFirst()
        .orElse("");
  }

  /** Whether a node lacks Kubernetes although it is turned on. */
  boolean isFailing() {
    return failing;
  }

  /** Whether Kubernetes is turned off on a node. */
  boolean isOff() {
    return off;
  }

  String text() {
    return text(nodesByText);
  }

  /** Each text after the nodes to which it applies. */
  static String text(Map<String, List<String>> nodesByText) {
    return nodesByText.isEmpty()
        ? "not known while no node runs"
        : nodesByText.entrySet().stream()
            .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
            .collect(Collectors.joining("; "));
  }
}
