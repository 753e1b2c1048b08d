package io.mycelium.actors.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds an attempt back while the one before it may still run. That one is derived from the events,
 * and its end is not stored: after a recovery, the task asks again.
 */
final class EarlierAttempts {
  /** The longest wait; an operation may ignore its cancellation. */
  static final Duration STOP_LIMIT = Duration.ofMinutes(2);

  private final Consumer<Lease> stop;
  private final LongSupplier nanos;

  /** The attempts that are known to have stopped; a task has few attempts. */
  private final Set<Long> stopped = new HashSet<>();

  /** The attempts whose stale outcome is already stored. */
  private final Set<Long> refused = new HashSet<>();

  private @Nullable Lease running;
  private @Nullable Lease givenUp;
  private @Nullable Long waitsSinceNanos;

  /** {@code stop} asks for the end of the attempt that holds a lease, and for a report. */
  EarlierAttempts(Consumer<Lease> stop, LongSupplier nanos) {
    this.stop = stop;
    this.nanos = nanos;
  }

  /** Takes the next event and the state after it. Each recovery starts with the first again. */
  void applied(Envelope event, TaskState after) {
    Lease before = running;
    running = after instanceof TaskState.Running now ? now.leases().getFirst() : null;
    if (before == null && after instanceof TaskState.Running now && now.program() != null) {
      // An adopted attempt runs again.
      stopped.remove(now.attempt());
    }
    if (running != null || event.sequenceNr() == 1) {
      givenUp = null;
      waitsSinceNanos = null;
    } else if (before != null
        && !stopped.contains(before.attempt())
        && EventCodes.givesUp(TaskActor.EVENTS.decode(event.payload()))) {
      givenUp = before;
    }
  }

  /** Whether the next attempt must wait; if so, the stop of the last one is requested again. */
  boolean holdsBack(AttemptProgress next) {
    if (givenUp == null || stopped.contains(givenUp.attempt())) {
      return false;
    }
    long now = nanos.getAsLong();
    if (waitsSinceNanos == null) {
      waitsSinceNanos = now;
    }
    stop.accept(givenUp);
    next.detail("waits for attempt %d to stop".formatted(givenUp.attempt()));
    return now - waitsSinceNanos < STOP_LIMIT.toNanos();
  }

  /** Notes that an attempt does not run any more; true if the next one has waited for that. */
  boolean stopped(long attempt) {
    return stopped.add(attempt) && waitsSinceNanos != null;
  }

  /** Like {@link #stopped(long)}, if the report says that the attempt has stopped. */
  boolean stopped(RunnerReport report) {
    return !(report instanceof RunnerReport.Progress || report instanceof RunnerReport.LogLines)
        && stopped(report.attempt());
  }

  /** Whether a worker may report on an attempt: the current one, or that which was given up. */
  boolean ranOn(TaskState state, long attempt, NodeId node) {
    return TaskDecisions.runsOn(state, attempt, node)
        || (givenUp != null && givenUp.attempt() == attempt && givenUp.node().equals(node));
  }

  /** The events that record the outcome of an earlier attempt, once. */
  List<TaskEvent> stale(TaskState state, RunnerReport report) {
    List<TaskEvent> stale = TaskDecisions.stale(state, report);
    return stale.isEmpty() || refused.add(report.attempt()) ? stale : List.of();
  }
}
