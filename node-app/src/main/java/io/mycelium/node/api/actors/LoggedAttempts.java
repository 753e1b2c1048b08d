package io.mycelium.node.api.actors;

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
   */
  record Attempt(long number, @Nullable NodeId node, @Nullable Instant ended) {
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
        .forEach(number -> task.attempts.put(number, new Attempt(number, null, null)));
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
        end(latest, time);
        latest = placed.attempt();
        placedOn = placed.node();
      }
      case TaskEvent.Running running ->
          attempts.put(running.attempt(), new Attempt(running.attempt(), placedOn, null));
      case TaskEvent.AttemptLost lost -> end(lost.attempt(), time);
      case TaskEvent.Succeeded _, TaskEvent.Failed _, TaskEvent.Cancelled _ -> {
        end(latest, time);
        ended = true;
      }
      default -> {}
    }
  }

  private void end(long number, Instant time) {
    attempts.computeIfPresent(
        number,
        (_, attempt) ->
            new Attempt(number, attempt.node(), Objects.requireNonNullElse(attempt.ended(), time)));
  }

  /** The attempts that have run, by their numbers. */
  NavigableMap<Long, Attempt> ran() {
    return attempts;
  }

  /** The number of the last attempt that was placed. */
  long latest() {
    return latest;
  }

  boolean isKnown() {
    return known;
  }

  boolean hasEnded() {
    return ended;
  }
}
