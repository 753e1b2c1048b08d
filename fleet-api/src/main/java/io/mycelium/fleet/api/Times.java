package io.mycelium.fleet.api;

import io.mycelium.fleet.operator.Durations;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads points in time and durations as people type them. */
public final class Times {
  /** The accepted forms of a time, for help texts and errors. */
  public static final String FORMS =
      "RFC 3339 (2026-03-01T14:00:00Z), a local time (2026-03-01 14:00, or 14:00 for today),"
          + " a duration before now (2h, -1d12h) or after it (+5m), or now";

  private static final Pattern DURATION = Pattern.compile("(\\d{1,9}(MS|S|MIN|M|H|D)){1,5}");
  private static final Pattern CLOCK = Pattern.compile("\\d{1,2}:.*");
  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
  private static final Pattern WITH_OFFSET = Pattern.compile(".*T.*(Z|[+-]\\d\\d:\\d\\d)");
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);

  private Times() {}

  /**
   * The time that a text in one of the {@link #FORMS} means. {@code now-2h} and {@code 2h} equal
   * {@code -2h}, and a date alone means its start.
   *
   * @param zone the time zone of local times
   * @throws IllegalArgumentException for any other text, and for a local time that a change of the
   *     clocks skips or repeats
   */
  public static Instant parse(String text, Instant now, ZoneId zone) {
    // A URL's query turns the plus of an offset into a space.
    String plain =
        text.strip()
            .replaceFirst("(:\\d[\\d.]*) (\\d\\d:\\d\\d)$", "$1+$2")
            .toUpperCase(Locale.ROOT)
            .replace(' ', 'T');
    String relative = plain.startsWith("NOW") ? plain.substring("NOW".length()) : plain;
    if (plain.equals("NOW")) {
      return now;
    }
    String length = relative.replaceFirst("^[-+]", "");
    if (DURATION.matcher(length).matches()) {
      return relative.startsWith("+") ? now.plus(duration(length)) : now.minus(duration(length));
    }
    try {
      if (DATE.matcher(plain).matches()) {
        return LocalDate.parse(plain).atStartOfDay(zone).toInstant();
      }
      if (!DATE.matcher(plain).lookingAt()) {
        String clock = CLOCK.matcher(plain).matches() && plain.charAt(1) == ':' ? "0" : "";
        return local(LocalDate.ofInstant(now, zone).atTime(LocalTime.parse(clock + plain)), zone);
      }
      return WITH_OFFSET.matcher(plain).matches()
          ? OffsetDateTime.parse(plain).toInstant()
          : local(LocalDateTime.parse(plain), zone);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("'%s' is not a time; give %s".formatted(text, FORMS), e);
    }
  }

  /** Reads a duration such as {@code 90s}, {@code 1h30m} or {@code PT10M}; refuses other text. */
  public static Duration duration(String text) {
    String plain = text.strip().toLowerCase(Locale.ROOT);
    Duration duration = plain.equals("0") ? Duration.ZERO : Durations.parse(plain);
    if (duration.isNegative() || duration.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "'%s' is not a duration from 0s to %dd".formatted(text, MAX_DURATION.toDays()));
    }
    return duration;
  }

  private static Instant local(LocalDateTime time, ZoneId zone) {
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.size() != 1) {
      throw new IllegalArgumentException(
          "%s %s in %s, because the clocks change; add an offset, as in %s"
              .formatted(
                  time,
                  offsets.isEmpty() ? "does not exist" : "occurs twice",
                  zone,
                  time.atZone(zone).toOffsetDateTime()));
    }
    return time.toInstant(offsets.getFirst());
  }
}
