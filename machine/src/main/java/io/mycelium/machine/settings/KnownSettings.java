package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The known settings, which are those that {@code reference.conf} lists. Below an empty object
 * there, the operator may choose any names.
 */
final class KnownSettings {
  private static final String OWN = "mycelium";
  private static final String NODES = "nodes";

  /** Pekko knows more settings than its own reference lists. */
  private static final Set<String> ROOTS = Set.of(OWN, "pekko");

  private KnownSettings() {}

  /**
   * Refuses an unknown setting: usually its name is misspelt, and the intended one would not apply.
   *
   * @param set the operator's settings, resolved
   */
  static void require(Config set) {
    set.root().forEach((name, value) -> requireName(ROOTS, "", name, value));
    // Not the resolved reference, which includes this process's system properties.
    if (ConfigFactory.defaultReferenceUnresolved().root().get(OWN) instanceof ConfigObject known
        && set.root().get(OWN) instanceof ConfigObject own) {
      requireNames(known, OWN, own);
      if (own.get(NODES) instanceof ConfigObject nodes) {
        nodes.forEach(
            (node, value) -> requireNames(known, ConfigUtil.joinPath(OWN, NODES, node), value));
      }
    }
  }

  private static void requireNames(ConfigObject known, String path, ConfigValue value) {
    if (known.isEmpty() || !(value instanceof ConfigObject set)) {
      return;
    }
    for (Map.Entry<String, ConfigValue> each : set.entrySet()) {
      requireName(known.keySet(), path + ".", each.getKey(), each.getValue());
      if (known.get(each.getKey()) instanceof ConfigObject inner) {
        requireNames(inner, path + "." + each.getKey(), each.getValue());
      }
    }
  }

  private static void requireName(Set<String> known, String path, String name, ConfigValue value) {
    if (!known.contains(name)) {
      throw new IllegalArgumentException(
          "%s: there is no setting '%s%s'; possible here: %s"
              .formatted(
                  value.origin().description(),
                  path,
                  name,
                  String.join(", ", new TreeSet<>(known))));
    }
  }
}
