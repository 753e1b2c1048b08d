package io.mycelium.actors.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.lifecycle.FailureText;
import java.util.Objects;

/**
 * One run of a resident's task on a worker without a link, as that worker reports it.
 *
 * @param attempt that of the task if the run began with a link, and else above {@link #BASE}
 * @param fromMs by the worker's clock, like {@code untilMs}
 * @param outcome how the run ended, in words
 */
public record OfflineRun(
    TaskId task, long attempt, Version version, long fromMs, long untilMs, String outcome) {
  /** The runs that a worker starts by itself count from here, apart from the task's attempts. */
  public static final long BASE = 1_000;

  /** The most such runs of one task; the indexes of their lines then stay exact in JavaScript. */
  public static final long MAX_RUNS = 8_000;

  /** Refuses missing fields, and limits the text. */
  public OfflineRun {
    Objects.requireNonNull(task, "task");
    Objects.requireNonNull(version, "version");
    outcome = FailureText.limited(outcome);
  }

  /** Whether a number is that of a run which a worker has started by itself. */
  public static boolean isOwn(TaskId task, long attempt) {
    return attempt > BASE
        && attempt <= BASE + MAX_RUNS
        && TaskOrigin.claimedBy(task) instanceof TaskOrigin.Resident;
  }

  /** The same run with another start. */
  public OfflineRun since(long nowMs) {
    return new OfflineRun(task, attempt, version, nowMs, nowMs, outcome);
  }

  /** The same run, known up to this time. */
  public OfflineRun until(long nowMs, String how) {
    return new OfflineRun(task, attempt, version, fromMs, nowMs, how);
  }
}
