package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Configuration;
import io.mycelium.runtime.HeldConfiguration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The operator's settings for the components on this node, read from {@code
 * mycelium.configuration}.
 *
 * @param components the settings of each component
 */
public record ComponentValues(Map<ComponentId, Map<String, Value>> components) {
  private static final String KEY = "mycelium.configuration";

  /**
   * One value. It may be a secret, so nothing shows it.
   *
   * @param text the value as it was written
   * @param origin its source: a file and a line, or an environment variable
   */
  record Value(String text, String origin) {
    @Override
    public String toString() {
      return "set in " + origin;
    }
  }

  public ComponentValues {
    components = Map.copyOf(components);
  }

  /** Reads the settings of all components; refuses an invalid one by its key, without its value. */
  static ComponentValues from(Config configuration) {
    Map<ComponentId, Map<String, Value>> components = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> each : configuration.root().entrySet()) {
      String key = KEY + "." + ConfigUtil.quoteString(each.getKey());
      try {
        if (!(each.getValue() instanceof ConfigObject settings)) {
          throw new IllegalArgumentException(
              "expected a component with its settings; quote a name that has dots: {"
                  + " \"acme.x\" { greeting = Hi } }");
        }
        components.put(new ComponentId(each.getKey()), values(settings.toConfig()));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
      }
    }
    return new ComponentValues(components);
  }

  private static Map<String, Value> values(Config settings) {
    Map<String, Value> values = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> each : settings.entrySet()) {
      String key = String.join(".", ConfigUtil.splitPath(each.getKey()));
      if (each.getValue().valueType() == ConfigValueType.LIST) {
        throw new IllegalArgumentException(
            "setting '%s' is a list, but a value must be a single string: write it in quotes"
                .formatted(key));
      }
      Value value =
          new Value(settings.getString(each.getKey()), each.getValue().origin().description());
      if (values.put(key, value) != null) {
        throw new IllegalArgumentException(
            "setting '%s' occurs twice, with and without quotes".formatted(key));
      }
    }
    var _ = HeldConfiguration.checked(texts(values));
    return values;
  }

  private static Map<String, String> texts(Map<String, Value> values) {
    Map<String, String> texts = new TreeMap<>();
    values.forEach((key, value) -> texts.put(key, value.text()));
    return texts;
  }

  /** The configuration of a component; empty when nothing is set for it. */
  public Configuration of(ComponentId component) {
    return new HeldConfiguration(texts(components.getOrDefault(component, Map.of())));
  }

  /** The keys of a component, each with its origin. */
  public Map<String, String> origins(ComponentId component) {
    Map<String, String> origins = new TreeMap<>();
    components
        .getOrDefault(component, Map.of())
        .forEach((key, value) -> origins.put(key, value.origin()));
    return origins;
  }

  /** A copy with one value set; refuses it if the component's settings would exceed a limit. */
  public ComponentValues with(ComponentId component, String key, String text, String origin) {
    Map<String, Value> values = new TreeMap<>(components.getOrDefault(component, Map.of()));
    values.put(key, new Value(text, origin));
    var _ = HeldConfiguration.checked(texts(values));
    Map<ComponentId, Map<String, Value>> all = new HashMap<>(components);
    all.put(component, values);
    return new ComponentValues(all);
  }
}
