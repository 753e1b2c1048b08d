package io.mycelium.node.api.actors;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Resource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The capabilities of a node as they are shown. */
final class CapabilityView {
  private CapabilityView() {}

  /** The node with its capabilities, and a remedy for each missing one, once it has reported. */
  static Resource with(Resource node, CapabilityBoard board) {
    Map<String, Object> facts = new LinkedHashMap<>(node.facts());
    board
        .of(new NodeId(node.name()))
        .ifPresent(
            all -> {
              facts.put(
                  "capabilities",
                  all.stream().filter(Capability::isPresent).map(Capability::name).toList());
              facts.put(
                  "missing-capabilities",
                  all.stream()
                      .filter(capability -> !capability.isPresent())
                      .map(CapabilityView::missing)
                      .toList());
            });
    return new Resource(node.name(), facts);
  }

  private static Map<String, String> missing(Capability capability) {
    return new TreeMap<>(Map.of("capability", capability.name(), "remedy", capability.remedy()));
  }
}
