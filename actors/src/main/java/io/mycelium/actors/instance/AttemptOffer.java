package io.mycelium.actors.instance;

import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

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
  private static final Pattern TOKEN = Pattern.compile("[0-9a-zA-Z-]{1,64}");

  /** Bounds the time, which comes from a worker and is stored. */
  public AttemptOffer {
    ran = ran.isNegative() ? Duration.ZERO : Collections.min(List.of(ran, MAX_RAN));
  }

  /** Whether a text from a node has the form of a token, and so may be stored. */
  public static boolean isToken(String text) {
    return TOKEN.matcher(text).matches();
  }

  /** The same offer from this incarnation. */
  public AttemptOffer from(long sender) {
    return new AttemptOffer(task, attempt, token, sender, ran, restarting);
  }
}
