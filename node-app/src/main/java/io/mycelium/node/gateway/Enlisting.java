package io.mycelium.node.gateway;

import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.role.RoleNeeds;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Decides when a worker is made a member, so that the supervisor can promote it. A fleet does that
 * when its running sclerotia and ready members have been too few for as long as a restart may take.
 */
public final class Enlisting {
  /** Members that never become ready must not make one worker after the other a member. */
  private static final int MAX_SPARE_MEMBERS = 2;

  private final PromotionSettings settings;
  private final Map<NodeId, Long> askedAtNanos = new HashMap<>();
  private final Map<NodeId, String> refusals = new ConcurrentHashMap<>();
  private OptionalLong lackingSinceNanos = OptionalLong.empty();

  /**
   * The fleet at one moment.
   *
   * @param members their cards; an unreachable member counts until it is removed
   * @param promotable the cards of the connected workers whose tokens allow it
   * @param preloaded the releases that a promotion loads
   */
  public record Situation(
      RoleReply.Status roles,
      Map<NodeId, NodeCard> members,
      List<NodeCard> promotable,
      List<FleetView.ReleaseFacts> preloaded) {}

  /** Decides by the times and reserves of these settings. */
  public Enlisting(PromotionSettings settings) {
    this.settings = settings;
  }

  /** The worker to make a member now. One that stays a worker is not chosen again for a while. */
  public Optional<NodeId> next(Situation fleet, long nowNanos) {
    refusals.keySet().retainAll(fleet.promotable().stream().map(NodeCard::node).toList());
    if (!lacksASclerotium(fleet)) {
      reset();
      return Optional.empty();
    }
    lackingSinceNanos = OptionalLong.of(lackingSinceNanos.orElse(nowNanos));
    if (nowNanos - lackingSinceNanos.getAsLong() < settings.restartGrace().toNanos()) {
      return Optional.empty();
    }
    askedAtNanos.values().removeIf(asked -> nowNanos - asked >= settings.rest().toNanos());
    Set<String> zones =
        fleet.members().values().stream()
            .map(card -> card.facts().zone())
            .collect(Collectors.toSet());
    Optional<NodeId> best =
        fleet.promotable().stream()
            .filter(card -> !askedAtNanos.containsKey(card.node()) && hasRoom(card.facts(), fleet))
            .max(
                Comparator.comparing((NodeCard card) -> !zones.contains(card.facts().zone()))
                    .thenComparingLong(card -> card.facts().capacity().memoryFreeBytes())
                    .thenComparing(NodeCard::node))
            .map(NodeCard::node);
    best.ifPresent(worker -> askedAtNanos.put(worker, nowNanos));
    return best;
  }

  /** Starts the wait anew: a worker is on its way, or the fleet was not watched for a time. */
  public void reset() {
    lackingSinceNanos = OptionalLong.empty();
    refusals.clear();
  }

  /** Notes why a chosen worker could not become a member. */
  public void refused(NodeId worker, String why) {
    refusals.put(worker, why);
  }

  /** The reasons of the workers that have refused, while the fleet needs them. Thread-safe. */
  public Map<NodeId, String> refusals() {
    return Map.copyOf(refusals);
  }

  private static boolean lacksASclerotium(Situation fleet) {
    long fit =
        fleet.roles().nodes().stream()
            .filter(node -> fleet.members().containsKey(node.node()))
            .filter(node -> node.kind().isSclerotium() || node.notReady().isEmpty())
            .count();
    return fit < fleet.roles().wanted()
        && fleet.members().size() < fleet.roles().wanted() + MAX_SPARE_MEMBERS;
  }

  private boolean hasRoom(CardFacts worker, Situation fleet) {
    return !worker.drained()
        && RoleNeeds.of(fleet.preloaded(), Set.of(), worker.holdings()::mayHold)
            .lack(worker.capacity(), settings)
            .isEmpty();
  }
}
