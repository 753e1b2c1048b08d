package io.mycelium.distribution.cache;

import io.mycelium.api.ComponentId;
import java.util.Map;
import java.util.Set;

/**
 * The operator's retention rules.
 *
 * @param defaults the policy for components without their own
 * @param components the policies of individual components
 * @param minCopies how many nodes of the fleet must keep a bundle; 0 for none
 */
public record RetentionRules(
    RetentionPolicy defaults, Map<ComponentId, RetentionPolicy> components, int minCopies) {
  /** The default number of nodes that must keep a bundle. */
  public static final int DEFAULT_MIN_COPIES = 2;

  /** The most components with rules of their own. */
  public static final int MAX_COMPONENTS = 1_000;

  /** Rules that protect only the fleet's last copies. */
  public static final RetentionRules DEFAULT =
      new RetentionRules(RetentionPolicy.DEFAULT, Map.of(), DEFAULT_MIN_COPIES);

  /** Copies the map. */
  public RetentionRules {
    components = Map.copyOf(components);
    if (minCopies < 0 || components.size() > MAX_COMPONENTS) {
      throw new IllegalArgumentException(
          "retain: min-copies=%d must not be negative, rules for %d components, the limit is %d"
              .formatted(minCopies, components.size(), MAX_COMPONENTS));
    }
  }

  /** The rules for a component. */
  RetentionPolicy of(ComponentId component) {
    return components.getOrDefault(component, defaults);
  }

  /**
   * The policy for a bundle of several components: the bundle stays if any of their policies keeps
   * it. The defaults apply if its components are unknown.
   */
  RetentionPolicy of(Set<ComponentId> owners) {
    return owners.stream().map(this::of).reduce(RetentionPolicy::or).orElse(defaults);
  }
}
