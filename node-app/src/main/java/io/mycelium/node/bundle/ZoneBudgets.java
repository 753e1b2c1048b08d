package io.mycelium.node.bundle;

import io.mycelium.actors.spore.CardFacts;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.MeteredPeer;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.wiring.NodeContext;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The bytes that the nodes of this zone together may fetch from another zone. Each takes its equal
 * share, so that they need not ask each other (ADR 40).
 */
final class ZoneBudgets {
  private static final String PREFIX = "zone:";

  private final NodeContext context;
  private final Map<String, ByteBudget> byZone = new TreeMap<>();

  ZoneBudgets(NodeContext context) {
    this.context = context;
    NodeSettings settings = context.settings();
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
                        () ->
                            nodesIn(settings.zone(), context.reach().get().members(), this::zoneOf),
                        context.folders().budgets(),
                        InstantSource.system())));
  }

  /** How many members are in a zone. One whose zone is not known yet counts. */
  static int nodesIn(String zone, Set<NodeId> members, Function<NodeId, Optional<String>> zoneOf) {
    long there =
        members.stream().filter(node -> zoneOf.apply(node).orElse(zone).equals(zone)).count();
    return Math.max(1, Math.toIntExact(there));
  }

  private Optional<String> zoneOf(NodeId node) {
    return context.facts(node).map(CardFacts::zone);
  }

  /** The same peer, within the budget of its zone if that has one. */
  Source metered(Source peer) {
    return P2PClient.nodeOf(peer.id())
        .flatMap(this::of)
        .<Source>map(budget -> new MeteredPeer(peer, budget))
        .orElse(peer);
  }

  Optional<ByteBudget> of(NodeId node) {
    return zoneOf(node).flatMap(zone -> Optional.ofNullable(byZone.get(zone)));
  }

  List<ByteBudget> all() {
    return List.copyOf(byZone.values());
  }
}
