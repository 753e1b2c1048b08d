package io.mycelium.actors.agent.slot;

import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.Tier;
import java.util.HashMap;
import java.util.Map;

/**
 * The isolation tiers of a node, and the policy that assigns components to them.
 *
 * @param policy the operator's requirements
 * @param tiers the tiers that this node has
 */
public record Tiers(IsolationPolicy policy, Map<Isolation, Tier> tiers) {
  /** Copies the map. */
  public Tiers {
    tiers = Map.copyOf(tiers);
  }

  /** A copy with one more tier. */
  public Tiers with(Isolation isolation, Tier tier) {
    Map<Isolation, Tier> all = new HashMap<>(tiers);
    all.put(isolation, tier);
    return new Tiers(policy, all);
  }

  /** The tiers of a node that loads every component into its own JVM. */
  public static Tiers layerOnly(Tier layer) {
    return new Tiers(IsolationPolicy.NONE, Map.of(Isolation.LAYER, layer));
  }

  /**
   * The tier of an isolation.
   *
   * @throws SlotException if this node has none
   */
  Tier tier(IsolationPolicy.Choice choice) {
    Tier tier = tiers.get(choice.isolation());
    if (tier == null) {
      throw new SlotException(
          "this node has no tier '%s' (%s)".formatted(choice.isolation().text(), choice.why()));
    }
    return tier;
  }
}
