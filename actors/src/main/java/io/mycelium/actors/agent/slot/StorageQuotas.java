package io.mycelium.actors.agent.slot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.mycelium.api.ComponentId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The quotas of components' directories, read from {@code mycelium.storage}. The operator's value
 * for a component wins; otherwise a manifest may ask for up to the maximum.
 */
public record StorageQuotas(Quota data, Quota scratch) {
  private static final String KEY = "mycelium.storage";

  /**
   * The quota of one kind of directory.
   *
   * @param name {@code data} or {@code scratch}
   */
  public record Quota(
      String name, long defaultBytes, long maxBytes, Map<ComponentId, Long> components) {
    /** The quota of a component whose manifest asks for so much; 0 asks for the default. */
    long of(ComponentId component, long askedBytes) {
      Long set = components.get(component);
      if (set == null && askedBytes > maxBytes) {
        throw new SlotException(
            "%s needs a %s quota of %d bytes, the limit is %d: raise %s.max-%s"
                .formatted(component, name, askedBytes, maxBytes, KEY, name));
      }
      return set != null ? set : askedBytes > 0 ? askedBytes : defaultBytes;
    }
  }

  /** Quotas that no manifest can raise. */
  public static StorageQuotas fixed(long dataBytes, long scratchBytes) {
    return new StorageQuotas(
        new Quota("data", dataBytes, dataBytes, Map.of()),
        new Quota("scratch", scratchBytes, scratchBytes, Map.of()));
  }

  /** Refuses a wrong value by its key. */
  public static StorageQuotas from(Config config) {
    return new StorageQuotas(quota(config, "data"), quota(config, "scratch"));
  }

  private static Quota quota(Config config, String name) {
    Map<ComponentId, Long> components = new HashMap<>();
    for (String component : config.getObject(KEY + ".components").keySet()) {
      String path = KEY + ".components." + ConfigUtil.quoteString(component);
      if (!Set.of("data", "scratch").containsAll(config.getObject(path).keySet())) {
        throw new IllegalArgumentException(
            path + " may have only 'data' and 'scratch'; quote a component's name that has dots");
      }
      if (config.hasPath(path + "." + name)) {
        components.put(new ComponentId(component), bytes(config, path + "." + name));
      }
    }
    return new Quota(
        name,
        bytes(config, KEY + "." + name),
        bytes(config, KEY + ".max-" + name),
        Map.copyOf(components));
  }

  private static long bytes(Config config, String key) {
    long bytes = config.getBytes(key);
    if (bytes < 1) {
      throw new IllegalArgumentException("%s is %d, it must be above 0".formatted(key, bytes));
    }
    return bytes;
  }
}
