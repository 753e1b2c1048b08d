package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.cache.CacheScrubber;
import io.mycelium.distribution.cache.RetentionPolicy;
import io.mycelium.distribution.cache.RetentionRules;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The settings of the disk cache, read from {@code mycelium.cache}.
 *
 * @param maxBytes the most bytes of all bundles on the node
 * @param rules the rules for keeping bundles
 * @param scrub the pace at which the cache is verified
 * @param healAfter how long a bundle has too few copies before others fetch it; zero for never
 */
public record CacheSettings(
    long maxBytes, RetentionRules rules, CacheScrubber.Pace scrub, Duration healAfter) {
  private static final String PATH = "mycelium.cache";
  private static final String RETAIN = PATH + ".retain";

  public CacheSettings {
    if (maxBytes < 1) {
      throw new IllegalArgumentException(
          "mycelium.cache.max-bytes is %d, the least is 1".formatted(maxBytes));
    }
    if (healAfter.isNegative()) {
      throw new IllegalArgumentException(
          "mycelium.cache.heal-after is %s, it must be 0 or above".formatted(healAfter));
    }
  }

  static CacheSettings from(Config config) {
    RetentionRules rules;
    CacheScrubber.Pace scrub;
    try {
      rules = rules(config);
      scrub =
          new CacheScrubber.Pace(
              config.getBytes(PATH + ".scrub.bytes-per-second"),
              config.getDuration(PATH + ".scrub.every"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(PATH + "." + e.getMessage(), e);
    }
    return new CacheSettings(
        config.getBytes(PATH + ".max-bytes"),
        rules,
        scrub,
        config.getDuration(PATH + ".heal-after"));
  }

  private static RetentionRules rules(Config config) {
    Config retain = config.getConfig(RETAIN);
    Map<ComponentId, RetentionPolicy> components = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> each :
        config.getObject(RETAIN + ".components").entrySet()) {
      if (!(each.getValue() instanceof ConfigObject own)) {
        throw new IllegalArgumentException(
            "retain.components.%s is not like { min-versions = 2 }".formatted(each.getKey()));
      }
      own.keySet().stream()
          .filter(key -> !retain.hasPath(key) || key.equals("components"))
          .findFirst()
          .ifPresent(
              key -> {
                throw new IllegalArgumentException(
                    "retain.components.%s has no setting '%s'; quote a name that has dots"
                        .formatted(each.getKey(), key));
              });
      String path = RETAIN + ".components." + ConfigUtil.joinPath(each.getKey());
      components.put(
          new ComponentId(each.getKey()),
          policy(own.toConfig().withFallback(retain).atPath(path), path));
    }
    return new RetentionRules(
        policy(config, RETAIN), components, config.getInt(RETAIN + ".min-copies"));
  }

  private static RetentionPolicy policy(Config config, String path) {
    long bytes = config.getBytes(path + ".max-bytes");
    return new RetentionPolicy(
        config.getInt(path + ".min-versions"),
        config.getDuration(path + ".min-age"),
        config.getBoolean(path + ".pin"),
        bytes == 0 ? RetentionPolicy.UNLIMITED : bytes);
  }
}
