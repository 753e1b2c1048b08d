package io.mycelium.actors.task;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.placement.FleetView;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Tells from the events whether the last attempt of an ended task may still run under {@code
 * on-cut-off}, so that a retry must wait.
 */
final class ContinuingAttempt {
  private TaskState.@Nullable Running last;
  private boolean running;
  private Instant leftAt = Instant.EPOCH;
  private boolean givenUp;
  private boolean cutOff;

  /** Takes the next event and the state after it. Each recovery starts with the first again. */
  void applied(Envelope event, TaskState after) {
    if (after instanceof TaskState.Running now) {
      last = now;
    } else if (event.sequenceNr() == 1) {
      last = null;
    } else if (running && last != null && CutOffDecisions.hold(last.order().body()).isPositive()) {
      leftAt = event.time().wall();
      givenUp = EventCodes.givesUp(TaskActor.EVENTS.decode(event.payload()));
      cutOff = false;
    }
    running = after instanceof TaskState.Running;
    cutOff |=
        after instanceof TaskState.Paused
            || (after instanceof TaskState.Waiting waiting && waiting.losses().held());
  }

  /** An attempt that was given up on a reachable node is left to {@link EarlierAttempts}. */
  boolean mayRun(Instant now, FleetView view) {
    if (last == null) {
      return false;
    }
    Duration hold = CutOffDecisions.hold(last.order().body());
    return hold.isPositive()
        && now.isBefore(leftAt.plus(hold))
        && (cutOff || (givenUp && !isReachable(last, view)));
  }

  private static boolean isReachable(TaskState.Running attempt, FleetView view) {
    return view.nodes().stream()
        .anyMatch(
            node ->
                node.node().equals(attempt.node())
                    && node.incarnation() == attempt.incarnation()
                    && node.reachable());
  }
}
