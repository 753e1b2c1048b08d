package io.mycelium.actors.task;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The setting and the task option that say how long the fleet waits for a paused attempt. */
public final class LostAfter {

  /** The longest wait. */
  public static final Duration MAX = Duration.ofDays(1);

  private static final String KEY = "mycelium.tasks.lost-after";

  private LostAfter() {}

  /** Reads the setting; empty for {@code auto}. */
  public static Optional<Duration> from(Config config) {
    String text = config.getString(KEY);
    if (text.equals("auto")) {
      return Optional.empty();
    }
    String refusal =
        "%s is '%s'; give auto, or a time from 0s to %dh such as 5m"
            .formatted(KEY, text, MAX.toHours());
    try {
      Duration wait = config.getDuration(KEY);
      if (wait.isNegative() || wait.compareTo(MAX) > 0) {
        throw new IllegalArgumentException(refusal);
      }
      return Optional.of(wait);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(refusal, e);
    }
  }

  /** The task's option, or else the setting; null for the default. */
  static @Nullable Duration of(TaskState.Order order, Optional<Duration> setting) {
    return Optional.ofNullable(order.options().lostAfter()).or(() -> setting).orElse(null);
  }
}
