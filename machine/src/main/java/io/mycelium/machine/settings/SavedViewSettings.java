package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * When the views of the event log are saved.
 *
 * @param every the time between two checks
 * @param afterEvents a view is saved once it lacks this many events
 */
public record SavedViewSettings(Duration every, int afterEvents) {
  private static final String EVERY = "mycelium.views.save-every";
  private static final String AFTER = "mycelium.views.save-after-events";
  private static final int MIN_EVENTS = 100;
  private static final int MAX_EVENTS = 1_000_000;

  /** Refuses values out of range. */
  public SavedViewSettings {
    if (every.toSeconds() < 1) {
      throw new IllegalArgumentException(
          "%s is %d ms; set it to 1s or more".formatted(EVERY, every.toMillis()));
    }
    if (afterEvents < MIN_EVENTS || afterEvents > MAX_EVENTS) {
      throw new IllegalArgumentException(
          "%s is %d; set it to between %d and %d"
              .formatted(AFTER, afterEvents, MIN_EVENTS, MAX_EVENTS));
    }
  }

  /** Reads {@code mycelium.views}. */
  public static SavedViewSettings from(Config config) {
    return new SavedViewSettings(config.getDuration(EVERY), config.getInt(AFTER));
  }
}
