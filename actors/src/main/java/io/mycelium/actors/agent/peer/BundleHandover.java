package io.mycelium.actors.agent.peer;

import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Has other machines fetch the bundles that only a stopping node has. Not thread-safe. */
public final class BundleHandover {
  /** Loaded releases first, and of each component the newest. */
  private static final Comparator<CopyHealer.Held> URGENCY =
      Comparator.comparing(CopyHealer.Held::loaded)
          .thenComparing(held -> held.release().version())
          .reversed();

  private final CopyHealer.Ports ports;

  /** For each bundle, the orders after which no download was under way. */
  private final Map<Digest, Integer> failedOrders = new HashMap<>();

  /** A handover whose ports give only the cards of other machines. */
  public BundleHandover(CopyHealer.Ports ports) {
    this.ports = ports;
  }

  /**
   * Reports the releases that no other machine has, and orders copies of them. Blocks.
   *
   * @return whether a further round may find fewer
   */
  public boolean round(Consumer<List<ReleaseFacts>> remaining) {
    List<NodeCard> cards = ports.cards().get();
    // Cards are some seconds old, so the nodes are asked.
    Map<NodeId, CompletionStage<PeerEndpoint.Inventory>> asked =
        cards.stream()
            .map(NodeCard::node)
            .collect(Collectors.toMap(node -> node, ports.inventories()));
    Map<NodeId, PeerEndpoint.Inventory> answers = new HashMap<>();
    asked.forEach(
        (node, reply) -> CopyHealer.answer(reply).ifPresent(held -> answers.put(node, held)));
    List<ReleaseFacts> last =
        ports.held().get().stream()
            .sorted(URGENCY)
            .map(CopyHealer.Held::release)
            .filter(
                release -> answers.values().stream().noneMatch(held -> held.has(release.root())))
            .toList();
    remaining.accept(last);
    List<ReleaseFacts> next =
        last.stream()
            .filter(release -> cards.stream().anyMatch(card -> ports.couldTake(card, release)))
            .sorted(Comparator.comparingInt(this::nodesTried))
            .limit(CopyHealer.MAX_BUNDLES)
            .toList();
    List<NodeCard> answering =
        cards.stream().filter(card -> answers.containsKey(card.node())).toList();
    next.forEach(release -> order(release, answering));
    return !next.isEmpty();
  }

  private int nodesTried(ReleaseFacts release) {
    return failedOrders.getOrDefault(release.root(), 0) / CopyHealer.MAX_ORDERS;
  }

  private void order(ReleaseFacts release, List<NodeCard> cards) {
    List<NodeId> takers =
        CopyPlacement.keepers(
            release.root(),
            cards.stream()
                .filter(card -> ports.couldTake(card, release))
                .map(card -> new CopyPlacement.Place(card.node(), card.facts().zone()))
                .toList());
    if (!takers.isEmpty()
        && !ports.preheats(takers.get(nodesTried(release) % takers.size()), release)) {
      failedOrders.merge(release.root(), 1, Integer::sum);
    }
  }
}
