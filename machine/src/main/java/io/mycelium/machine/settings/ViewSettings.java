package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * How long finished tasks stay in the list of tasks. They stay in the event log either way.
 *
 * @param maxFinished the most finished tasks in the list
 * @param keepFinished how long after its end a task is listed; zero for no limit
 */
public record ViewSettings(int maxFinished, Duration keepFinished) {
  private static final String MAX = "mycelium.views.max-finished-tasks";
  private static final String KEEP = "mycelium.views.keep-finished-tasks";
  private static final int CEILING = 1_000_000;

  /** Refuses values out of range. */
  public ViewSettings {
    if (maxFinished < 1 || maxFinished > CEILING) {
      throw new IllegalArgumentException(
          "%s is %d; set it to between 1 and %d".formatted(MAX, maxFinished, CEILING));
    }
    if (keepFinished.isNegative()) {
      throw new IllegalArgumentException(
          "%s is %d ms; set it to a time such as 7d, or to 0 for no limit"
              .formatted(KEEP, keepFinished.toMillis()));
    }
  }

  /** Reads {@code mycelium.views}. */
  public static ViewSettings from(Config config) {
    return new ViewSettings(config.getInt(MAX), config.getDuration(KEEP));
  }
}
