package io.mycelium.actors.task;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The program of a running attempt, which its node keeps beyond the end of an incarnation.
 *
 * @param token the node's random name of the attempt
 * @param since when it began to run under the current incarnation
 * @param ranBefore how long it ran under earlier ones
 * @param restarting whether the current incarnation has announced a planned restart
 */
public record KeptProgram(
    String token, Instant since, Duration ranBefore, boolean adopted, boolean restarting) {

  static KeptProgram after(@Nullable KeptProgram known, TaskEvent.Adoptable event) {
    return known == null
        ? new KeptProgram(event.token(), event.at(), Duration.ZERO, false, event.restarting())
        : new KeptProgram(
            known.token, known.since, known.ranBefore, known.adopted, event.restarting());
  }

  KeptProgram after(TaskEvent.Adopted event) {
    return new KeptProgram(token, event.at(), event.ran(), true, false);
  }

  Duration ranUntil(Instant now) {
    return now.isAfter(since) ? ranBefore.plus(Duration.between(since, now)) : ranBefore;
  }
}
