package io.mycelium.node.api.actors;

import io.mycelium.actors.instance.AttemptFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.OfflineRun;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.api.NodeId;
import io.mycelium.persistence.StoredRow;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Collects from the events of one task which attempts have run, where, and with which log. */
final class LoggedAttempts implements Consumer<StoredRow> {
  /**
   * An attempt that has run.
   *
   * @param node null if the task's events are archived
   * @param ended null while it runs, and if the task's events are archived
   * @param copy its log among the fleet's files, if an event names it
   */
  record Attempt(
      long number, @Nullable NodeId node, @Nullable Instant ended, @Nullable TaskFile copy) {
    boolean isRunning() {
      return node != null && ended == null;
    }
  }

  private final NavigableMap<Long, Attempt> attempts = new TreeMap<>();
  private @Nullable NodeId placedOn;
  private long latest;
  private boolean known;
  private boolean ended;

  /** The attempts of a task of which only their number is left. */
  static LoggedAttempts archived(long count) {
    LoggedAttempts task = new LoggedAttempts();
    LongStream.rangeClosed(1, count)
        .forEach(number -> task.attempts.put(number, new Attempt(number, null, null, null)));
    task.latest = count;
    task.known = true;
    task.ended = true;
    return task;
  }

  @Override
  public void accept(StoredRow row) {
    Instant time = row.envelope().time().wall();
    switch (TaskActor.EVENTS.decode(row.envelope().payload())) {
      case TaskEvent.Submitted _ -> known = true;
      case TaskEvent.Retried _ -> ended = false;
      case TaskEvent.Placed placed -> {
        end(latest, time, null);
        latest = placed.attempt();
        placedOn = placed.node();
      }
      case TaskEvent.Running running ->
          attempts.put(running.attempt(), new Attempt(running.attempt(), placedOn, null, null));
      case TaskEvent.AttemptLost lost -> end(lost.attempt(), time, null);
      case TaskEvent.AttemptFailed failed -> end(failed.attempt(), time, null);
      case TaskEvent.LogKept kept -> {
        // A run that a worker has started by itself has no other event here.
        attempts.putIfAbsent(kept.attempt(), new Attempt(kept.attempt(), placedOn, null, null));
        end(kept.attempt(), time, kept.log());
      }
      case TaskEvent.Outcome outcome -> {
        AttemptFiles files = outcome.files();
        end(outcome.attempt(), time, files == null ? null : files.log());
        ended = true;
      }
      default -> {}
    }
  }

  private void end(long number, Instant time, @Nullable TaskFile log) {
    attempts.computeIfPresent(
        number,
        (_, attempt) ->
            new Attempt(
                number,
                attempt.node(),
                Objects.requireNonNullElse(attempt.ended(), time),
                log == null ? attempt.copy() : log));
  }

  /** The attempts that have run, by their numbers. */
  NavigableMap<Long, Attempt> ran() {
    return attempts;
  }

  /** The number of the last attempt that was placed. */
  long latest() {
    return latest;
  }

  /** The run whose log is shown by default; 1 if there is none. */
  long lastRun() {
    return Objects.requireNonNullElse(attempts.lowerKey(limitOfRuns()), 1L);
  }

  /** A reader of an open task stays below this number, and so waits for its next attempt. */
  long limitOfRuns() {
    return ended ? Long.MAX_VALUE : Math.max(latest, OfflineRun.BASE) + 1;
  }

  boolean isKnown() {
    return known;
  }

  boolean hasEnded() {
    return ended;
  }
}
