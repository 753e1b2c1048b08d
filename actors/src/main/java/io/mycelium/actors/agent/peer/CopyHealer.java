package io.mycelium.actors.agent.peer;

import io.mycelium.actors.instance.PreheatReply;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.runtime.lifecycle.Bundle;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Asks other nodes to fetch the bundles of this node that have too few copies. Every holder does
 * so; they choose the same nodes, and a repeated order joins the download that is under way. Not
 * thread-safe.
 */
public final class CopyHealer {
  /** The most bundles for which one round gives orders. */
  static final int MAX_BUNDLES = 8;

  /** After this many orders without a download, the next node is chosen. */
  static final int MAX_ORDERS = 6;

  /** How long such a node is passed over for the bundle. */
  static final Duration PASS_OVER = Duration.ofMinutes(30);

  /**
   * A complete bundle on this node.
   *
   * @param loaded whether a slot of this node uses it
   */
  public record Held(ReleaseFacts release, boolean loaded) {}

  /**
   * The collaborators of the healer.
   *
   * @param held the bundles of this node whose releases are not withdrawn
   * @param cards the cards of the members that can be reached
   * @param inventories asks a node which bundles it has
   * @param access which node may have which bundle
   * @param preheat orders a node to fetch a release
   * @param nanos a monotonic clock
   */
  public record Ports(
      NodeId self,
      Supplier<List<Held>> held,
      Supplier<List<NodeCard>> cards,
      Function<NodeId, CompletionStage<PeerEndpoint.Inventory>> inventories,
      BundleAccess access,
      BiFunction<NodeId, ReleaseFacts, CompletionStage<PreheatReply>> preheat,
      LongSupplier nanos) {
    /** Whether a node is not drained, and has the room and the right for a bundle. */
    boolean couldTake(NodeCard card, ReleaseFacts release) {
      return !card.facts().drained()
          && card.facts().capacity().diskFreeBytes() >= release.contentBytes()
          && access.refusal(release.root(), card.node()).isEmpty();
    }

    /** Orders a node to fetch a bundle; returns whether it is arriving. Blocks. */
    boolean preheats(NodeId node, ReleaseFacts release) {
      return answer(preheat.apply(node, release)).orElse(null)
              instanceof PreheatReply.Accepted(Bundle.Phase phase)
          && phase != Bundle.Phase.DISCOVERING;
    }
  }

  /** A node's bundles when its card had this digest of them. */
  private record Listed(Digest holdings, PeerEndpoint.Inventory inventory) {}

  private record Copy(Digest root, NodeId node) {}

  /** The orders for one copy since its download last made progress. */
  private record Orders(int count, long lastNanos) {}

  private final Ports ports;
  private final int copies;
  private final Duration after;
  private final boolean acrossMachines;
  private final Map<NodeId, Listed> listed = new HashMap<>();
  private final Set<NodeId> silent = new HashSet<>();
  private final Set<NodeId> known;
  private final Map<Copy, Orders> orders = new HashMap<>();
  private Map<Digest, Long> shortSinceNanos = Map.of();

  /**
   * A healer.
   *
   * @param copies how many nodes should have each bundle
   * @param after how long copies must be missing, so that a restart of a node costs no download
   * @param acrossMachines whether the fleet has no source folder that all its nodes read; then
   *     every release needs its copies, each on another machine
   * @param known the fleet's nodes so far, running or not; any other ends the delay when it joins
   */
  public CopyHealer(
      Ports ports, int copies, Duration after, boolean acrossMachines, Set<NodeId> known) {
    this.known = new HashSet<>(known);
    this.acrossMachines = acrossMachines;
    this.ports = ports;
    this.copies = copies;
    this.after = after;
  }

  /** Looks at every bundle in use once. Blocks. */
  public void round() {
    long now = ports.nanos().getAsLong();
    Map<NodeId, NodeCard> cards =
        ports.cards().get().stream().collect(Collectors.toMap(NodeCard::node, card -> card));
    listed.keySet().retainAll(cards.keySet());
    silent.clear();
    boolean joined = known.addAll(cards.keySet());
    orders.values().removeIf(given -> now - given.lastNanos() >= PASS_OVER.toNanos());
    Map<Digest, Long> stillShort = new HashMap<>();
    int ordered = 0;
    for (ReleaseFacts release : inUse(ports.held().get())) {
      List<NodeCard> holders = holders(release, cards.values());
      List<NodeId> missing = missing(release, holders, cards.values());
      // The delay runs without a candidate too, so a machine that returns gets its copy at once.
      if (!missing.isEmpty() || (acrossMachines && places(holders).size() < copies)) {
        long since =
            joined ? now - after.toNanos() : shortSinceNanos.getOrDefault(release.root(), now);
        stillShort.put(release.root(), since);
        if (!missing.isEmpty() && now - since >= after.toNanos() && ordered++ < MAX_BUNDLES) {
          missing.forEach(node -> order(release, Objects.requireNonNull(cards.get(node)), now));
        }
      }
    }
    shortSinceNanos = stillShort;
  }

  /** On one machine: the releases that are loaded here, and the newest of each component. */
  private List<ReleaseFacts> inUse(List<Held> held) {
    Map<ComponentId, Version> newest = new HashMap<>();
    for (Held each : held) {
      newest.merge(
          each.release().component(),
          each.release().version(),
          BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
    return held.stream()
        .filter(
            each ->
                acrossMachines
                    || each.loaded()
                    || each.release().version().equals(newest.get(each.release().component())))
        .map(Held::release)
        .sorted(Comparator.comparing(ReleaseFacts::root))
        .toList();
  }

  private List<NodeCard> holders(ReleaseFacts release, Collection<NodeCard> cards) {
    return cards.stream()
        .filter(card -> card.node().equals(ports.self()) || holds(card, release.root()))
        .toList();
  }

  private List<NodeId> missing(
      ReleaseFacts release, List<NodeCard> holders, Collection<NodeCard> cards) {
    Set<String> taken = holders.stream().map(this::unit).collect(Collectors.toSet());
    List<NodeCard> candidates =
        cards.stream()
            .filter(card -> !taken.contains(unit(card)) && couldTake(card, release))
            .toList();
    return CopyPlacement.missing(release.root(), places(holders), places(candidates), copies);
  }

  /** The machine or node of a card; several copies on it count as one. */
  private String unit(NodeCard card) {
    return acrossMachines ? card.facts().host() : card.node().value();
  }

  /** One node of each unit, the same on all holders. */
  private Collection<CopyPlacement.Place> places(List<NodeCard> cards) {
    return cards.stream()
        .collect(
            Collectors.toMap(
                this::unit,
                card -> new CopyPlacement.Place(card.node(), card.facts().zone()),
                BinaryOperator.minBy(Comparator.comparing(place -> place.node().value()))))
        .values();
  }

  /** A card's filter can say yes wrongly, so a yes is confirmed by the node's list. */
  private boolean holds(NodeCard card, Digest root) {
    Listed last = listed.get(card.node());
    if (last != null && last.holdings().equals(card.facts().holdings().digest())) {
      return last.inventory().has(root);
    }
    return card.facts().holdings().mayHold(root) && lists(card, root);
  }

  private boolean lists(NodeCard card, Digest root) {
    if (silent.contains(card.node())) {
      return false;
    }
    Optional<PeerEndpoint.Inventory> answer = answer(ports.inventories().apply(card.node()));
    answer.ifPresentOrElse(
        now -> listed.put(card.node(), new Listed(card.facts().holdings().digest(), now)),
        () -> silent.add(card.node()));
    return answer.filter(now -> now.has(root)).isPresent();
  }

  private boolean couldTake(NodeCard card, ReleaseFacts release) {
    Orders given = orders.get(new Copy(release.root(), card.node()));
    return (given == null || given.count() < MAX_ORDERS) && ports.couldTake(card, release);
  }

  private void order(ReleaseFacts release, NodeCard card, long now) {
    Copy copy = new Copy(release.root(), card.node());
    // The card is some seconds behind a download that has just ended.
    if (lists(card, release.root()) || ports.preheats(card.node(), release)) {
      orders.remove(copy);
    } else {
      orders.merge(copy, new Orders(1, now), (last, _) -> new Orders(last.count() + 1, now));
    }
  }

  static <T> Optional<T> answer(CompletionStage<T> question) {
    return question.handle((value, _) -> Optional.ofNullable(value)).toCompletableFuture().join();
  }
}
