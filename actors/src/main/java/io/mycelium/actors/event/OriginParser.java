package io.mycelium.actors.event;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The forms of the ids in {@link TaskOrigin}. Journals store these ids, so they never change. */
final class OriginParser {
  static final String JOB_PREFIX = "job.";
  static final int KEY_DIGITS = 40;

  private static final String NAME = "([a-z0-9][a-z0-9-]{0,62})";
  private static final Pattern OF_JOB =
      Pattern.compile("job\\.([A-Za-z0-9][\\w.-]{0,99})\\.([1-9]\\d{0,6})(?:-([1-9]\\d{0,6}))?");
  private static final Pattern STEP =
      Pattern.compile("step\\.([0-9a-f]{" + KEY_DIGITS + "})\\.([1-9]\\d{0,8})");
  private static final Pattern ENDLESS =
      Pattern.compile("(service|resident)\\." + NAME + "\\.(0|[1-9]\\d{0,17})");
  private static final Pattern RUN = Pattern.compile(NAME + "\\.(\\d{8}T\\d{4}Z|manual-\\d+)");

  private OriginParser() {}

  static Optional<TaskOrigin> parse(String id) {
    if (id.indexOf('.') < 0) {
      return Optional.empty();
    }
    return match(OF_JOB, id)
        .map(OriginParser::ofJob)
        .or(
            () ->
                match(STEP, id).map(parts -> new TaskOrigin.Step(parts.group(1), number(parts, 2))))
        .or(() -> match(ENDLESS, id).map(OriginParser::endless))
        .or(() -> run(id));
  }

  static Optional<TaskOrigin.ScheduledRun> run(String id) {
    return match(RUN, id).map(parts -> new TaskOrigin.ScheduledRun(parts.group(1), parts.group(2)));
  }

  private static TaskOrigin ofJob(Matcher parts) {
    return parts.group(3) == null
        ? new TaskOrigin.Item(parts.group(1), number(parts, 2) - 1)
        : new TaskOrigin.Batch(parts.group(1), number(parts, 2) - 1, number(parts, 3) - 1);
  }

  private static TaskOrigin endless(Matcher parts) {
    long number = Long.parseLong(parts.group(3));
    return parts.group(1).equals("service")
        ? new TaskOrigin.Replica(parts.group(2), number)
        : new TaskOrigin.Resident(parts.group(2), number);
  }

  private static int number(Matcher parts, int group) {
    return Integer.parseInt(parts.group(group));
  }

  private static Optional<Matcher> match(Pattern form, String id) {
    return Optional.of(form.matcher(id)).filter(Matcher::matches);
  }
}
