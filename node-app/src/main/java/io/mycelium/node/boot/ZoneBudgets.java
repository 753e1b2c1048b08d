package io.mycelium.node.boot;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.MeteredPeer;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.machine.settings.NodeSettings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the nodes of this zone together may fetch from the nodes of another one. Each takes its
 * equal share, so that they need not ask each other (ADR 40).
 */
final class ZoneBudgets {
  private static final String PREFIX = "zone:";

  private final SporeBoard spores;
  private final Map<String, ByteBudget> byZone = new TreeMap<>();

  /**
   * The budgets of a node.
   *
   * @param settings its zone, and the limits for what comes from others
   * @param spores says in which zones nodes are
   * @param reach who is a member
   * @param used where it is kept what came
   */
  ZoneBudgets(
      NodeSettings settings, SporeBoard spores, Supplier<SporeFleetViews.Reach> reach, Path used) {
    this.spores = spores;
    settings
        .dataPlane()
        .fromZones()
        .forEach(
            (zone, limit) ->
                byZone.put(
                    zone,
                    new ByteBudget(
                        new SourceId(PREFIX + zone),
                        limit,
                        () -> nodesIn(settings.zone(), reach.get().members(), this::zoneOf),
                        used,
                        InstantSource.system())));
  }

  /** How many members are in a zone. Of whom nothing was heard yet may be, so he counts. */
  static int nodesIn(String zone, Set<NodeId> members, Function<NodeId, Optional<String>> zoneOf) {
    long there =
        members.stream().filter(node -> zoneOf.apply(node).orElse(zone).equals(zone)).count();
    return Math.max(1, Math.toIntExact(there));
  }

  private Optional<String> zoneOf(NodeId node) {
    return Optional.ofNullable(spores.current().cards().get(node)).map(card -> card.facts().zone());
  }

  /** The same peer, within the budget of its zone if that has one. */
  Source metered(Source peer) {
    return P2PClient.nodeOf(peer.id())
        .flatMap(this::zoneOf)
        .flatMap(zone -> Optional.ofNullable(byZone.get(zone)))
        .<Source>map(budget -> new MeteredPeer(peer, budget))
        .orElse(peer);
  }

  /** All of them. */
  List<ByteBudget> all() {
    return List.copyOf(byZone.values());
  }
}
