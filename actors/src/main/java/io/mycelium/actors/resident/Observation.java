package io.mycelium.actors.resident;

import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The last answer of a task. Not stored, so after a recovery its times start at 0.
 *
 * @param health null if the attempt has reported none
 * @param since when the attempt was first seen in this phase and health, by the monotonic clock
 * @param ran for an attempt that is no longer healthy, how long it was seen so
 * @param paused whether the attempt waits for its adoption
 */
public record Observation(
    Phase phase,
    long attempt,
    String detail,
    @Nullable Health health,
    Duration since,
    Duration ran,
    boolean paused) {
  /** The longest detail, in characters; the task has all of it. */
  static final int MAX_DETAIL_LENGTH = 300;

  /** How long a task must have been healthy before an update goes on. */
  public static final Duration STEADY_AFTER = Duration.ofSeconds(5);

  /** The observation of a task's first answer. */
  public static Observation of(
      Phase phase, long attempt, String text, @Nullable Health health, Duration now) {
    String line = text.lines().findFirst().orElse("");
    String detail = line.substring(0, Math.min(line.length(), MAX_DETAIL_LENGTH));
    return new Observation(phase, attempt, detail, health, now, Duration.ZERO, false);
  }

  /** The same answer of an attempt that waits for its adoption. */
  public Observation asPaused() {
    return new Observation(phase, attempt, detail, null, since, ran, true);
  }

  /** The observation after a further answer. An end is final. */
  public Observation then(Observation next) {
    if (hasEnded()) {
      return this;
    }
    boolean same = phase == next.phase && attempt == next.attempt && paused == next.paused;
    // A task that has just recovered has not heard from its node yet.
    Health known = same && next.health == null ? health : next.health;
    Observation changed =
        new Observation(
            next.phase,
            next.attempt,
            next.detail,
            known,
            next.since,
            isHealthy() ? next.since.minus(since) : ran,
            next.paused);
    return same && changed.isHealthy() == isHealthy()
        ? new Observation(phase, attempt, next.detail, known, since, ran, paused)
        : changed;
  }

  /** Whether an attempt runs or is paused, healthy or not. */
  public boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  /** Whether an attempt runs, and passes its health check if it has one. */
  public boolean isHealthy() {
    return isRunning() && !paused && (health == null || health.healthy());
  }

  /** Whether the task has been healthy for {@link #STEADY_AFTER}. */
  public boolean isSteady(Duration now) {
    return isHealthy() && hasLasted(STEADY_AFTER, now);
  }

  /** Why the task is not healthy. */
  public String problem() {
    if (isRunning() && health != null && health.port() != 0) {
      return health.problem();
    }
    return detail.isEmpty() ? "submitted" : detail;
  }

  /** Whether the task has an outcome. */
  public boolean hasEnded() {
    return phase == Phase.SUCCEEDED || phase == Phase.FAILED || phase == Phase.CANCELLED;
  }

  /** Whether the phase and health have been unchanged for this time. */
  public boolean hasLasted(Duration time, Duration now) {
    return now.minus(since).compareTo(time) >= 0;
  }
}
