package io.mycelium.actors.schedule;

import io.mycelium.actors.event.TaskOrigin;
import java.time.Instant;
import java.util.Locale;

/** The name of a schedule, and the ids of its runs. A run's id names its task or its job. */
public record ScheduleName(String value) {
  private static final String NAME = "[a-z0-9][a-z0-9-]{0,62}";

  /** Converts to lower case, and refuses a malformed name. */
  public ScheduleName {
    value = value.toLowerCase(Locale.ROOT);
    if (!value.matches(NAME)) {
      throw new IllegalArgumentException(
          "schedule name '%s' is not 1 to 63 letters, digits and hyphens, like nightly-report"
              .formatted(value));
    }
  }

  /** The id of the run that is due at a time. */
  public String run(Instant due) {
    return TaskOrigin.ScheduledRun.at(value, due).task().value();
  }

  String manualRun(long number) {
    return TaskOrigin.ScheduledRun.manual(value, number).task().value();
  }

  @Override
  public String toString() {
    return value;
  }
}
