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
 * The settings that there are: those that {@code reference.conf} lists. Where that has an empty
 * object, the names in it are the operator's own.
 */
final class KnownSettings {
  private static final String OWN = "mycelium";
  private static final String NODES = "nodes";

  /** What Pekko knows is more than its own reference lists. */
  private static final Set<String> ROOTS = Set.of(OWN, "pekko");

  private KnownSettings() {}

  /**
   * Refuses a setting that there is not: most often its name was misspelt, and what was meant would
   * not hold.
   *
   * @param set what the operator has set, resolved
   */
  static void require(Config set) {
    set.root().forEach((name, value) -> requireName(ROOTS, "", name, value));
    // Not the resolved one, in which properties of this process are too.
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
