package io.mycelium.actors.instance;

import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * A node's statement that it has the program of an attempt, or its outcome.
 *
 * @param token as in {@link RunnerReport.Progress}
 * @param incarnation that of the sender
 * @param ran how long the program has run, without its pauses
 * @param restarting whether the sender still runs the attempt, and announces a planned restart
 */
public record AttemptOffer(
    TaskId task, long attempt, String token, long incarnation, Duration ran, boolean restarting) {

  private static final Duration MAX_RAN = Duration.ofDays(36_500);

  /** Bounds the time, which comes from a worker and is stored. */
  public AttemptOffer {
    ran = ran.isNegative() ? Duration.ZERO : Collections.min(List.of(ran, MAX_RAN));
  }

  /** The same offer from this incarnation. */
  public AttemptOffer from(long sender) {
    return new AttemptOffer(task, attempt, token, sender, ran, restarting);
  }
}
