package io.mycelium.actors.schedule;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a schedule, and the ids of its runs. A run's id names its task or its job. */
public record ScheduleName(String value) {
  private static final String NAME = "[a-z0-9][a-z0-9-]{0,62}";
  private static final Pattern CHECK =
      Pattern.compile("(" + NAME + ")\\.check-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");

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

  /**
   * The id of a task with which a client checks an input before it adds the schedule. That task
   * holds the input, so an erasure of the schedule must find it.
   */
  public TaskId check(UUID random) {
    return new TaskId(value + ".check-" + random);
  }

  /** The schedule that an id from {@link #check} belongs to. */
  public static Optional<ScheduleName> ofCheck(String id) {
    Matcher match = CHECK.matcher(id);
    return match.matches() ? Optional.of(new ScheduleName(match.group(1))) : Optional.empty();
  }

  String manualRun(long number) {
    return TaskOrigin.ScheduledRun.manual(value, number).task().value();
  }

  @Override
  public String toString() {
    return value;
  }
}
