package io.mycelium.actors.instance;

import io.mycelium.actors.event.Added;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Allows a node to pause an attempt's program instead of killing it when its incarnation ends.
 *
 * @param lostAfter how long the fleet waits for the paused attempt; null for the default
 * @param resume the token of an adopted attempt, which is resumed and must never be started anew;
 *     null for a new attempt
 */
public record AdoptionTerms(@Added @Nullable Duration lostAfter, @Added @Nullable String resume) {

  /** The shortest wait after a planned restart, or after a time without members. */
  public static final Duration RESTART_WAIT = Duration.ofMinutes(2);

  private static final Duration MIN_DEFAULT_WAIT = Duration.ofSeconds(30);
  private static final Duration MAX_DEFAULT_WAIT = Duration.ofMinutes(10);

  /** How long the fleet waits for an attempt that has run for this time. */
  public Duration waitAfter(Duration ran) {
    if (lostAfter != null) {
      return lostAfter;
    }
    return ran.compareTo(MIN_DEFAULT_WAIT) < 0
        ? Duration.ZERO
        : Collections.min(List.of(ran, MAX_DEFAULT_WAIT));
  }
}
