package io.mycelium.actors.agent.slot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Isolation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The isolation that the operator requires for components. The strictest of all requirements
 * applies, so no party can weaken another's.
 *
 * @param minimum the minimum for every component
 * @param components further minimums for single components
 */
public record IsolationPolicy(Isolation minimum, Map<ComponentId, Isolation> components) {
  /** The policy without requirements. */
  public static final IsolationPolicy NONE = new IsolationPolicy(Isolation.LAYER, Map.of());

  private static final String MINIMUM = "mycelium.isolation.minimum";
  private static final String COMPONENTS = "mycelium.isolation.components";

  /** Copies the map. */
  public IsolationPolicy {
    components = Map.copyOf(components);
  }

  /**
   * The chosen isolation and its reason.
   *
   * @param isolation the tier
   * @param why the party that required it; empty for a layer
   */
  public record Choice(Isolation isolation, String why) {
    /** A module layer, the default. */
    public static final Choice LAYER = new Choice(Isolation.LAYER, "");
  }

  private record Wish(Isolation isolation, String by) {}

  /** Reads {@code mycelium.isolation}; refuses a wrong value with its key. */
  public static IsolationPolicy from(Config config) {
    Map<ComponentId, Isolation> components = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> each : config.getObject(COMPONENTS).entrySet()) {
      String key = COMPONENTS + ".\"" + each.getKey() + "\"";
      components.put(
          component(key, each.getKey()), read(key, String.valueOf(each.getValue().unwrapped())));
    }
    return new IsolationPolicy(read(MINIMUM, config.getString(MINIMUM)), components);
  }

  private static ComponentId component(String key, String name) {
    try {
      return new ComponentId(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
    }
  }

  private static Isolation read(String key, String text) {
    try {
      Isolation asked = Isolation.parse(text);
      if (asked.compareTo(Isolation.PROCESS) > 0) {
        throw new IllegalArgumentException(
            "'%s' is determined by how a component is built and can't be configured: use 'process'"
                .formatted(text));
      }
      return asked;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
    }
  }

  /**
   * Chooses the strictest of the required tiers.
   *
   * @param declared by the publisher, in the manifest
   * @param raised by the instance, after the component misbehaved
   */
  public Choice choose(ComponentId component, Isolation declared, Isolation raised) {
    List<Wish> wishes =
        List.of(
            new Wish(declared, "its manifest asks for it"),
            new Wish(components.getOrDefault(component, Isolation.LAYER), COMPONENTS),
            new Wish(minimum, MINIMUM),
            new Wish(raised, "this instance raised it"));
    Choice choice = Choice.LAYER;
    for (Wish wish : wishes) {
      if (wish.isolation().compareTo(choice.isolation()) > 0) {
        choice = new Choice(wish.isolation(), wish.by());
      }
    }
    return choice;
  }
}
