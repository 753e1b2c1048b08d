package io.mycelium.actors.agent.peer;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.spore.SporeView;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.Copies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the other holders of a bundle by the cards of the reachable members. A card's filter gives
 * false positives, more often the more bundles its node has. Where they are too frequent, a node
 * counts only for the bundles that it listed when it was asked.
 */
public final class SporeCopies implements Copies {
  /** The most false positives for one bundle, on average over all cards. */
  static final double MAX_WRONG = 0.05;

  private final NodeId self;
  private final Supplier<SporeView> spores;
  private final Supplier<SporeFleetViews.Reach> reach;
  private final Predicate<Digest> withdrawn;
  private final Function<NodeId, CompletionStage<PeerEndpoint.Inventory>> inventories;
  private final Map<NodeId, Listed> listed = new ConcurrentHashMap<>();

  /** A node's inventory at the time when its card had this digest of its bundles. */
  private record Listed(Digest holdings, PeerEndpoint.Inventory inventory) {}

  /**
   * Creates one node's view of the copies.
   *
   * @param self the node
   * @param spores the received cards
   * @param reach the members and their reachability
   * @param withdrawn whether the release with a content was yanked or revoked
   * @param inventories asks a node which bundles it has
   */
  public SporeCopies(
      NodeId self,
      Supplier<SporeView> spores,
      Supplier<SporeFleetViews.Reach> reach,
      Predicate<Digest> withdrawn,
      Function<NodeId, CompletionStage<PeerEndpoint.Inventory>> inventories) {
    this.self = self;
    this.spores = spores;
    this.reach = reach;
    this.withdrawn = withdrawn;
    this.inventories = inventories;
  }

  /** Fetches the inventories of nodes whose filter is too inexact and whose bundles changed. */
  public void ask() {
    Map<NodeId, NodeCard> cards = spores.get().cards();
    listed.keySet().retainAll(cards.keySet());
    cards.forEach(
        (node, card) -> {
          Digest holdings = card.facts().holdings().digest();
          Listed last = listed.get(node);
          if (!node.equals(self)
              && !isEnough(card, cards.size())
              && (last == null || !last.holdings().equals(holdings))) {
            var _ =
                inventories
                    .apply(node)
                    .thenAccept(now -> listed.put(node, new Listed(holdings, now)));
          }
        });
  }

  private static boolean isEnough(NodeCard card, int cards) {
    return card.facts().holdings().wrongYes() * cards <= MAX_WRONG;
  }

  private boolean hasListed(NodeId node, Digest root) {
    Listed last = listed.get(node);
    return last != null && last.inventory().has(root);
  }

  @Override
  public Optional<Holders> of(Digest root) {
    if (withdrawn.test(root)) {
      return Optional.of(Holders.ENOUGH);
    }
    SporeView view = spores.get();
    if (view.cards().keySet().stream().allMatch(self::equals)) {
      // Without any received card, the other holders are unknown.
      return Optional.empty();
    }
    SporeFleetViews.Reach now = reach.get();
    NodeCard own = view.cards().get(self);
    List<CopyPlacement.Place> holders = new ArrayList<>();
    holders.add(new CopyPlacement.Place(self, own == null ? "" : own.facts().zone()));
    view.holdersOf(root, self).stream()
        .filter(card -> isEnough(card, view.cards().size()) || hasListed(card.node(), root))
        .filter(card -> now.reachable().contains(card.node()))
        .forEach(card -> holders.add(new CopyPlacement.Place(card.node(), card.facts().zone())));
    return Optional.of(
        new Holders(holders.size() - 1, CopyPlacement.keepers(root, holders).indexOf(self)));
  }
}
