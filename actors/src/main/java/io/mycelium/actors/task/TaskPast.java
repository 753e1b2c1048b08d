package io.mycelium.actors.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.AttemptUsage;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Collects the {@link TaskReply.Past} of a task, so that a description needs no journal read. */
final class TaskPast {
  private TaskReply.@Nullable Past past;
  private long waitingSinceMs;
  private boolean ready;
  private int adoptions;
  private boolean attempting;
  private @Nullable AttemptUsage usage;
  private @Nullable Instant waitsUntil;
  private ActivityTimes times = new ActivityTimes();

  /** Takes the next event and the state after it. Each recovery starts with the first again. */
  void applied(Envelope event, TaskState after) {
    if (event.sequenceNr() == 1) {
      times = new ActivityTimes();
    }
    if (event.sequenceNr() == 1 || after instanceof TaskState.Attempting) {
      usage = null;
    } else if (attempting
        && TaskActor.EVENTS.decode(event.payload()) instanceof TaskEvent.Measured end) {
      usage = end.usage();
    }
    attempting = after instanceof TaskState.Attempting;
    times.applied(after, event.time().wall());
    if (after instanceof TaskState.Waiting) {
      adoptions = 0;
    } else if (waitsUntil != null && after instanceof TaskState.Running) {
      adoptions++;
    }
    waitsUntil = after instanceof TaskState.Paused paused ? paused.pause().until() : null;
    if (!ready || event.sequenceNr() == 1) {
      waitingSinceMs = event.time().wallMs();
    }
    ready = after instanceof TaskState.Waiting waiting && waiting.order().awaited().isEmpty();
    if (event.sequenceNr() == 1) {
      past = new TaskReply.Past(event.time().wallMs(), null, event.cause().principal(), null);
    } else if (past != null && after instanceof TaskState.Open) {
      NodeId node = after instanceof TaskState.Attempting current ? current.node() : null;
      past =
          new TaskReply.Past(
              past.submittedMs(),
              node,
              past.principal(),
              after instanceof TaskState.Running running
                  ? running.leases().getFirst().version()
                  : past.version());
    }
  }

  /** The facts; null for a task that is absent or archived. */
  TaskReply.@Nullable Past facts() {
    return past == null
        ? null
        : new TaskReply.Past(
            past.submittedMs(),
            past.lastNode(),
            past.principal(),
            past.version(),
            adoptions == 0 && waitsUntil == null
                ? null
                : new TaskReply.Pauses(adoptions, waitsUntil),
            usage);
  }

  /** When a waiting task began to wait, or its last predecessor succeeded. */
  long waitingSinceMs() {
    return waitingSinceMs;
  }

  ActivityTimes times() {
    return times;
  }
}
