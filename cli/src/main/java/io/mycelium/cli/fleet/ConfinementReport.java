package io.mycelium.cli.fleet;

import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.exec.Sandbox;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The state of the sandbox on a machine's nodes, by their capabilities. */
final class ConfinementReport {
  private final Map<String, List<String>> nodesByText = new LinkedHashMap<>();
  private boolean open;

  /** Adds a node by the facts of its description. */
  void add(String node, NodeFacts.Capabilities facts) {
    String remedy = KubernetesReport.remedy(facts, Sandbox.CAPABILITY);
    String limits =
        facts.capabilities().contains(Confinement.CAPABILITY)
            ? ", limits by control groups"
            : ", limits by measurement, without control groups";
    if (remedy.isEmpty() && !facts.capabilities().contains(Sandbox.CAPABILITY)) {
      add(node, "not reported");
    } else {
      String readOnly = KubernetesReport.remedy(facts, Sandbox.WRITABLE_IMAGES);
      add(node, remedy, readOnly.isEmpty() ? limits : limits + ", read-only images: " + readOnly);
    }
  }

  /** Adds a node by its {@link Sandbox#remedy}; {@code limits} ends the text. */
  void add(String node, String remedy, String limits) {
    open |= !remedy.isEmpty();
    if (remedy.isEmpty()) {
      add(node, "bubblewrap sandbox" + limits);
    } else if (Sandbox.isUnconfined(remedy)) {
      add(
          node,
          "no sandbox, so programs can read the node's keys (%s)%s".formatted(remedy, limits));
    } else {
      add(node, "takes no programs: " + remedy);
    }
  }

  /** Adds a node with a text that is no finding. */
  void add(String node, String text) {
    nodesByText.computeIfAbsent(text, _ -> new ArrayList<>()).add(node);
  }

  boolean isEmpty() {
    return nodesByText.isEmpty();
  }

  /** Whether a node has no sandbox. */
  boolean isOpen() {
    return open;
  }

  String text() {
    return KubernetesReport.text(nodesByText);
  }
}
