package io.mycelium.simulation;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One fault or request. No step depends on another, so any of them can be removed.
 *
 * @param subject a name, or the start of names followed by {@code *}
 * @param number the most messages or writes that a fault hits, or the size of a step
 */
record Step(long atMs, Action action, String subject, long forMs, int number) {
  private static final Pattern LINE =
      Pattern.compile("at (\\d{1,7}) ([a-z-]+) (\\S+) for ([1-9]\\d{0,6}) x([1-9]\\d{0,3})");

  /** Reads the form of {@link #toString}. */
  static Step parse(String line) {
    Matcher parts = LINE.matcher(line);
    Action action =
        Stream.of(Action.values())
            .filter(each -> parts.matches() && each.text().equals(parts.group(2)))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "'%s' is not a step like 'at 9000 lose AgentReport.Loaded for 5000 x1'"
                            .formatted(line)));
    return new Step(
        Long.parseLong(parts.group(1)),
        action,
        parts.group(3),
        Long.parseLong(parts.group(4)),
        Integer.parseInt(parts.group(5)));
  }

  long endMs() {
    return atMs + forMs;
  }

  boolean concerns(String name) {
    return subject.endsWith("*")
        ? name.regionMatches(0, subject, 0, subject.length() - 1)
        : name.equals(subject);
  }

  @Override
  public String toString() {
    return "at %s %s %s for %s x%s".formatted(atMs, action.text(), subject, forMs, number);
  }
}
