package io.mycelium.actors.task;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Takes a waiting task through its predecessors, its time, its backoff and the queue. */
final class WaitingSteps {
  /** The longest timer for the option {@code at}, because the clock may be set meanwhile. */
  private static final Duration CLOCK_CHECK = Duration.ofMinutes(1);

  /** Tasks recover in any order, so each gives the others this time to join the queue. */
  private static final Duration REJOIN = Duration.ofSeconds(2);

  private final TaskPorts ports;
  private final QueueClient queue;
  private final TaskAlarms alarms;
  private final PredecessorClient predecessors;
  private boolean recovered;

  WaitingSteps(TaskPorts ports, QueueClient queue, TaskAlarms alarms, Runnable wake) {
    this.ports = ports;
    this.queue = queue;
    this.alarms = alarms;
    this.predecessors = new PredecessorClient(ports, wake);
  }

  /** Starts anew from a recovered or final state. */
  void reset(TaskState state) {
    recovered = state instanceof TaskState.Open;
    predecessors.forget();
  }

  /** The events that are due; without any, the task gets {@code TryPlace} again. */
  List<TaskEvent> next(TaskState.Waiting waiting, long sinceMs) {
    if (!waiting.order().awaited().isEmpty()) {
      sleep(SharedWaits.LIMIT.plusSeconds(1));
      return predecessors.poll(waiting).stream().toList();
    }
    Instant at = waiting.isDeferred() ? waiting.order().options().at() : null;
    Duration left = at == null ? Duration.ZERO : Duration.between(ports.clock().instant(), at);
    if (left.isPositive()) {
      sleep(Collections.min(List.of(left, CLOCK_CHECK)));
      return List.of();
    }
    return alarms.mayPlace() && queue.knowsHolders(waiting)
        ? place(waiting, at == null ? sinceMs : Math.max(sinceMs, at.toEpochMilli()))
        : List.of();
  }

  private void sleep(Duration time) {
    recovered = false;
    alarms.sleep(time);
  }

  private List<TaskEvent> place(TaskState.Waiting waiting, long sinceMs) {
    boolean rejoins = recovered && ports.queue().isOrderSensitive();
    FleetView view = rejoins ? queue.view().with(FleetView.Load.FULL) : queue.view();
    Placement placement = TaskDecisions.placement(waiting, view);
    if (placement instanceof Placement.Here here) {
      recovered = false;
      return List.of(TaskDecisions.placed(waiting.attempt() + 1, here));
    }
    Duration waited = Duration.ofMillis(ports.clock().millis() - sinceMs);
    Optional<TaskEvent> failure = TaskDecisions.withdrawn(waiting, waited, view.releases());
    if (failure.isPresent()) {
      return List.of(failure.get());
    }
    List<NodeId> full = placement instanceof Placement.Nowhere nowhere ? nowhere.full() : List.of();
    queue.awaitRoom(waiting, full, sinceMs);
    recovered &= full.isEmpty();
    if (rejoins && !full.isEmpty()) {
      alarms.waiting(REJOIN);
    } else {
      alarms.placeAgain(!full.isEmpty());
    }
    return List.of();
  }
}
