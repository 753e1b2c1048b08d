package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * The settings that say when the problems of work begin and end.
 *
 * @param heldUpAfter how long work may make no progress without being a problem
 * @param acceptUntil failed jobs, expired tokens and repairs of volumes up to this time are not
 *     listed
 */
public record ProblemTimes(Duration heldUpAfter, Instant acceptUntil) {
  private static final String HELD_UP_AFTER = "mycelium.problems.held-up-after";
  private static final String ACCEPT_UNTIL = "mycelium.problems.accept-until";

  /** Refuses a limit that is not positive. */
  public ProblemTimes {
    if (!heldUpAfter.isPositive()) {
      throw new IllegalArgumentException(
          "%s is %s; give a time above 0, such as 5m"
              .formatted(HELD_UP_AFTER, Durations.text(heldUpAfter)));
    }
  }

  /** Reads {@code mycelium.problems}. */
  public static ProblemTimes from(Config config) {
    String until = config.getString(ACCEPT_UNTIL);
    try {
      return new ProblemTimes(
          config.getDuration(HELD_UP_AFTER),
          until.isEmpty() ? Instant.EPOCH : Instant.parse(until));
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "%s is '%s'; give a time such as 2027-01-04T02:30:00Z".formatted(ACCEPT_UNTIL, until), e);
    }
  }

  /** The remedy for a failure at this time that the operator has dealt with. */
  public static String accepting(Instant failure) {
    return "accept it, with all earlier failed jobs, expired tokens and repairs: 'mycelium config set problems.accept-until %s'"
        .formatted(failure);
  }
}
