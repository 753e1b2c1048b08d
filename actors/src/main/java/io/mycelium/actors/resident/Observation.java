package io.mycelium.actors.resident;

import io.mycelium.actors.task.TaskReply.Phase;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The last answer of a task. Not stored, so after a recovery its times start at 0.
 *
 * @param since when the attempt was first seen in this phase, by the monotonic clock
 * @param ran for an ended task, how long it was seen running
 */
record Observation(Phase phase, long attempt, String detail, Duration since, Duration ran) {
  /** The longest detail, in characters; the task has all of it. */
  static final int MAX_DETAIL_LENGTH = 300;

  /** The observation after an answer. An end is final. */
  static Observation after(
      @Nullable Observation last, Phase phase, long attempt, String text, Duration now) {
    if (last != null && last.hasEnded()) {
      return last;
    }
    String line = text.lines().findFirst().orElse("");
    String detail = line.substring(0, Math.min(line.length(), MAX_DETAIL_LENGTH));
    if (last != null && last.phase == phase && last.attempt == attempt) {
      return new Observation(phase, attempt, detail, last.since, Duration.ZERO);
    }
    Duration ran = last != null && last.isRunning() ? now.minus(last.since) : Duration.ZERO;
    return new Observation(phase, attempt, detail, now, ran);
  }

  boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  boolean hasEnded() {
    return phase == Phase.SUCCEEDED || phase == Phase.FAILED || phase == Phase.CANCELLED;
  }

  boolean hasLasted(Duration time, Duration now) {
    return now.minus(since).compareTo(time) >= 0;
  }
}
