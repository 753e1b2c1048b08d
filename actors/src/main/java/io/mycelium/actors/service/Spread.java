package io.mycelium.actors.service;

import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.api.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How a set of replicas is spread: first over zones, then over nodes. */
final class Spread {
  /** One replica more in a zone outweighs any number on a node. */
  private static final int ZONE_WEIGHT = 10 * Scaling.MAX_REPLICAS;

  private final List<Replica> replicas;
  private final Map<String, Integer> zones = new HashMap<>();
  private final Map<NodeId, Integer> nodes = new HashMap<>();

  Spread(List<Replica> replicas) {
    this.replicas = replicas;
    for (Replica each : replicas) {
      zones.merge(each.zone(), 1, Integer::sum);
      nodes.merge(each.node(), 1, Integer::sum);
    }
  }

  /** Grows with the replicas in the zone and on the node. */
  int load(String zone, NodeId node) {
    return ZONE_WEIGHT * zones.getOrDefault(zone, 0) + nodes.getOrDefault(node, 0);
  }

  /** Whether moving some replica to this node would make the spread more even. */
  boolean improvesWith(NodeFacts node) {
    int there = load(node.zone(), node.node());
    return replicas.stream()
        .anyMatch(
            each ->
                load(each.zone(), each.node()) - there
                    > (each.zone().equals(node.zone()) ? 1 : ZONE_WEIGHT + 1));
  }
}
