package io.mycelium.node.boot;

import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.actors.agent.peer.RecentRequesters;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What a node knows of its peers by their spores and the cluster. */
final class PeerSights {
  private PeerSights() {}

  /** The sight of one node; {@code urgent} says which bundles others have to wait for. */
  static PeerSearch.Sight of(
      NodeId self,
      SporeBoard spores,
      Supplier<SporeFleetViews.Reach> reach,
      RecentRequesters seekers,
      Predicate<Digest> urgent) {
    return new PeerSearch.Sight(
        root -> spores.current().holdersOf(root, self).stream().map(NodeCard::node).toList(),
        () -> zones(spores, reach.get()),
        seekers,
        urgent);
  }

  private static Map<NodeId, String> zones(SporeBoard spores, SporeFleetViews.Reach reach) {
    return spores.current().cards().values().stream()
        .filter(card -> reach.reachable().contains(card.node()))
        .collect(Collectors.toUnmodifiableMap(NodeCard::node, card -> card.facts().zone()));
  }
}
