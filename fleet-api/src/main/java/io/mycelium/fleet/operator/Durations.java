package io.mycelium.fleet.operator;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Durations as people read and type them. */
public final class Durations {
  private static final Pattern SHORT = Pattern.compile("(\\d{1,9}) ?(ms|s|min|m|h|d) ?");

  /** An ISO 8601 duration in a sentence, unless it is quoted or given as an example of input. */
  private static final Pattern ISO =
      Pattern.compile(
          "(?<![\\w'\"/=-]|like |7d or )PT(?=\\d)(\\d{1,9}H)?(\\d{1,9}M)?(\\d{1,9}(\\.\\d{1,9})?S)?"
              + "(?<=[HMS])(?![\\w/-])");

  private Durations() {}

  /** The duration to the millisecond: {@code 200 ms}, {@code 1.5 s}, {@code 1 h 30 min}. */
  public static String text(Duration duration) {
    if (duration.isNegative()) {
      return "-" + text(duration.negated());
    }
    if (duration.toSeconds() == 0 && duration.toMillis() > 0) {
      return duration.toMillis() + " ms";
    }
    String seconds =
        BigDecimal.valueOf(duration.toSecondsPart() * 1000L + duration.toMillisPart(), 3)
            .stripTrailingZeros()
            .toPlainString();
    String text =
        Stream.of(
                duration.toDays() + " d",
                duration.toHoursPart() + " h",
                duration.toMinutesPart() + " min",
                seconds + " s")
            .filter(part -> !part.startsWith("0 "))
            .collect(Collectors.joining(" "));
    return text.isEmpty() ? "0 s" : text;
  }

  /** The duration as {@link #parse} reads it: {@code 1h30m}. */
  public static String typed(Duration duration) {
    return duration.toNanosPart() == 0 && !duration.isNegative()
        ? text(duration).replace("min", "m").replace(" ", "")
        : duration.toString();
  }

  /** The time from {@code then} to {@code now}, rounded down to one unit: {@code 5 min}. */
  public static String age(Instant then, Instant now) {
    Duration age = then.isAfter(now) ? Duration.ZERO : Duration.between(then, now);
    if (age.toDays() >= 2) {
      return age.toDays() + " d";
    }
    if (age.toHours() >= 2) {
      return age.toHours() + " h";
    }
    return age.toMinutes() >= 2 ? age.toMinutes() + " min" : age.toSeconds() + " s";
  }

  /** A time relative to now: {@code 5 min ago} or {@code in 3 h}. */
  public static String relative(Instant time, Instant now) {
    return time.isAfter(now) ? "in " + age(now, time) : age(time, now) + " ago";
  }

  /** The message with each duration like {@code PT3S} written as {@code 3 s}. */
  public static String inMessage(String message) {
    return ISO.matcher(message).replaceAll(found -> text(Duration.parse(found.group())));
  }

  /**
   * Reads {@code 30s}, {@code 1 h 30 min} or ISO 8601.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static Duration parse(String text) {
    Matcher part = SHORT.matcher(text);
    if (!text.isEmpty() && part.replaceAll("").isEmpty()) {
      return part.reset().results().map(Durations::of).reduce(Duration.ZERO, Duration::plus);
    }
    try {
      return Duration.parse(text);
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "'%s' is not a duration like PT30S, 30s, 10min, 2h or 7d".formatted(text), e);
    }
  }

  private static Duration of(MatchResult part) {
    long number = Long.parseLong(part.group(1));
    return switch (part.group(2)) {
      case "ms" -> Duration.ofMillis(number);
      case "s" -> Duration.ofSeconds(number);
      case "h" -> Duration.ofHours(number);
      case "d" -> Duration.ofDays(number);
      default -> Duration.ofMinutes(number);
    };
  }
}
