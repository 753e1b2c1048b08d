package io.mycelium.actors.spore;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The cards that this node has received by gossip, at one moment.
 *
 * @param cards the newest verified card of each node of the fleet, this one included
 */
public record SporeView(Map<NodeId, NodeCard> cards) {
  /** The view without cards. */
  public static final SporeView EMPTY = new SporeView(Map.of());

  /** Copies the map. */
  public SporeView {
    cards = Map.copyOf(cards);
  }

  /** A copy without the cards of some nodes. */
  SporeView without(Predicate<NodeId> refused) {
    return cards.keySet().stream().noneMatch(refused)
        ? this
        : new SporeView(
            cards.entrySet().stream()
                .filter(card -> !refused.test(card.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  /** How far each node says that it has verified the release log. */
  public Map<NodeId, LogHead> heads() {
    return cards.values().stream()
        .collect(Collectors.toUnmodifiableMap(NodeCard::node, card -> card.facts().releases()));
  }

  /** The nodes other than the asker that may have the bundle, least busy first. */
  public List<NodeCard> holdersOf(Digest root, NodeId asker) {
    Collection<NodeCard> all = cards.values();
    return all.stream()
        .filter(card -> !card.node().equals(asker))
        .filter(card -> card.facts().holdings().mayHold(root))
        .sorted(
            (left, right) -> {
              int order =
                  Integer.compare(
                      right.facts().capacity().cpuIdlePermille(),
                      left.facts().capacity().cpuIdlePermille());
              return order != 0 ? order : left.node().compareTo(right.node());
            })
        .toList();
  }
}
