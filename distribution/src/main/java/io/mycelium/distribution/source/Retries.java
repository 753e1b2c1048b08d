package io.mycelium.distribution.source;

import io.mycelium.distribution.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;

/**
 * The retry policy for requests that a server can't serve temporarily.
 *
 * @param max how often one request is repeated
 * @param firstPause the pause before the first repetition; it doubles for each further one
 * @param maxPause the longest pause, whatever the server asks for
 */
public record Retries(int max, Duration firstPause, Duration maxPause) {
  /** For callers that ask again by themselves. */
  static final Retries NONE = new Retries(0, Duration.ZERO, Duration.ZERO);

  private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

  /** Without {@code Retry-After}, it gives up after 8 s. */
  public static Retries defaults() {
    return new Retries(5, Duration.ofMillis(250), Duration.ofSeconds(30));
  }

  static boolean isTemporary(int status) {
    return TEMPORARY.contains(status);
  }

  /** The pause after so many repetitions. */
  Duration backoff(int repeated) {
    return new Backoff(firstPause, maxPause).after(repeated + 1L);
  }

  /** The pause that a {@code Retry-After} asks for (RFC 9110, 10.2.3); empty if it is malformed. */
  Optional<Duration> asked(String retryAfter, Instant now) {
    if (retryAfter.matches("\\d{1,18}")) {
      return Optional.of(capped(Duration.ofSeconds(Long.parseLong(retryAfter))));
    }
    try {
      Instant until = DateTimeFormatter.RFC_1123_DATE_TIME.parse(retryAfter, Instant::from);
      // A date in the past may come from a wrong clock, and must not turn the pauses off.
      return Optional.of(capped(Duration.between(now, until))).filter(Duration::isPositive);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private Duration capped(Duration pause) {
    return pause.compareTo(maxPause) > 0 ? maxPause : pause;
  }
}
