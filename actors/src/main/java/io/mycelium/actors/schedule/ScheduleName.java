package io.mycelium.actors.schedule;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name of a schedule, and the ids of its runs. A run's id names its task or its job. */
public record ScheduleName(String value) {
  private static final String NAME = "[a-z0-9][a-z0-9-]{0,62}";
  private static final Pattern RUN =
      Pattern.compile("(" + NAME + ")\\.([0-9]{8}T[0-9]{4}Z|manual-[0-9]+)");
  private static final DateTimeFormatter DUE =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmm'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Converts to lower case, and refuses a malformed name. */
  public ScheduleName {
    value = value.toLowerCase(Locale.ROOT);
    if (!value.matches(NAME)) {
      throw new IllegalArgumentException(
          "schedule name '%s' is not 1 to 63 letters, digits and hyphens, like nightly-report"
              .formatted(value));
    }
  }

  /** The schedule that the id of a task or job names, if it has the form of a run. */
  public static Optional<ScheduleName> ofRun(String run) {
    Matcher id = RUN.matcher(run);
    return id.matches() ? Optional.of(new ScheduleName(id.group(1))) : Optional.empty();
  }

  /** The due time in the id of a run that was not triggered. */
  public static Optional<Instant> dueOf(String run) {
    Matcher id = RUN.matcher(run);
    return id.matches() && run.endsWith("Z")
        ? Optional.of(DUE.parse(id.group(2), Instant::from))
        : Optional.empty();
  }

  /** The id of the run that is due at a time. */
  public String run(Instant due) {
    return value + "." + DUE.format(due);
  }

  String manualRun(long number) {
    return value + ".manual-" + number;
  }

  @Override
  public String toString() {
    return value;
  }
}
