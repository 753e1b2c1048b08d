package io.mycelium.node.log;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A line of a log. It is stored as its number, its time and its text, separated by spaces.
 *
 * @param number its position in the attempt's log, from 1
 * @param notice whether the text is not the task's, but says which lines are missing
 */
public record LogLine(long number, long timeMs, String text, boolean notice) {
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}&&[^\n\t]]");
  private static final Pattern ESCAPE = Pattern.compile("\\\\[\\\\n]");

  /** The stored form: other control characters than line breaks and tabs become spaces. */
  byte[] encoded() {
    String escaped =
        CONTROL.matcher(text).replaceAll(" ").replace("\\", "\\\\").replace("\n", "\\n");
    return (number + " " + Instant.ofEpochMilli(timeMs) + " " + escaped + "\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Reads the stored form without its line end; empty if it is damaged. */
  static Optional<LogLine> decode(String stored) {
    String[] parts = stored.split(" ", 3);
    if (parts.length < 3) {
      return Optional.empty();
    }
    try {
      String text =
          ESCAPE
              .matcher(parts[2])
              .replaceAll(escape -> escape.group().endsWith("n") ? "\n" : "\\\\");
      return Optional.of(
          new LogLine(
              Long.parseLong(parts[0]), Instant.parse(parts[1]).toEpochMilli(), text, false));
    } catch (NumberFormatException | DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  /** The notice for the lines between an earlier line and this one. */
  LogLine missingAfter(long earlier) {
    String missing =
        "[lines %d to %d are missing: the log exceeded mycelium.logs.max-attempt-size, or the disk was full]"
            .formatted(earlier + 1, number - 1);
    return new LogLine(number - 1, timeMs, missing, true);
  }
}
