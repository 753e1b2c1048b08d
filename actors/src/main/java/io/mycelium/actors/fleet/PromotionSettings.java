package io.mycelium.actors.fleet;

import com.typesafe.config.Config;
import io.mycelium.distribution.release.ReleaseStatement;
import java.time.Duration;

/**
 * The settings below {@code mycelium.promotion}; {@code reference.conf} explains each.
 *
 * @param sclerotia how many the fleet keeps; 0 leaves the fleet's number as it is
 */
public record PromotionSettings(
    int sclerotia,
    Duration replaceAfter,
    Duration restartGrace,
    Duration minUptime,
    Duration settle,
    Duration pressureFor,
    Duration rest,
    Duration preloadLimit,
    long minFreeMemoryBytes,
    long minFreeDiskBytes) {
  private static final String PATH = "mycelium.promotion";

  /** Refuses a number of sclerotia that has no clear majority, or too large a one. */
  public PromotionSettings {
    if (sclerotia != 0 && !isAllowed(sclerotia)) {
      throw new IllegalArgumentException(
          "%s.sclerotia is %d; set it to 1, 3, 5 or 7".formatted(PATH, sclerotia));
    }
  }

  /** Reads the settings, and refuses a time that is not positive. */
  public static PromotionSettings from(Config config) {
    Config own = config.getConfig(PATH);
    return new PromotionSettings(
        own.getInt("sclerotia"),
        time(own, "replace-after"),
        time(own, "restart-grace"),
        time(own, "min-uptime"),
        time(own, "settle"),
        time(own, "pressure-for"),
        time(own, "rest"),
        time(own, "preload-limit"),
        own.getBytes("min-free-memory"),
        own.getBytes("min-free-disk"));
  }

  static boolean isAllowed(int sclerotia) {
    return sclerotia % 2 == 1 && sclerotia <= ReleaseStatement.AppointWitnesses.MAX_NODES;
  }

  private static Duration time(Config own, String key) {
    Duration time = own.getDuration(key);
    if (!time.isPositive()) {
      throw new IllegalArgumentException(
          "%s.%s is %d ms; set it to more than 0, such as 10s"
              .formatted(PATH, key, time.toMillis()));
    }
    return time;
  }
}
