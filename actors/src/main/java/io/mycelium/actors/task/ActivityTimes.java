package io.mycelium.actors.task;

import io.mycelium.actors.instance.FileWaits;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.TaskMemory;
import io.mycelium.actors.task.TaskActivity.Kind;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link TaskActivity} of a task. The times are those of its events, so that neither a
 * recovery nor another attempt hides how long it has been held up.
 */
final class ActivityTimes {
  private static final int MIN_FAILURES = 3;

  /** The least time for which an attempt must run to end a series of failures. */
  private static final Duration STEADY_AFTER = Duration.ofMinutes(10);

  /** A longer wait between two attempts that did not start is more than their backoff. */
  private static final Duration MAX_PAUSE = TaskDecisions.MAX_BACKOFF.multipliedBy(2);

  private final FileWaits fileWaits = new FileWaits();
  private TaskState last = new TaskState.Absent();
  private Instant entered = Instant.EPOCH;
  private Instant pausedSince = Instant.EPOCH;
  private Instant firstFailure = Instant.EPOCH;
  private Duration failedAfter = Duration.ZERO;
  private @Nullable Instant preparingSince;
  private double prepared;

  /** Takes the state after the next event. */
  void applied(TaskState state, Instant time) {
    if (failures(last) == 0) {
      firstFailure = time;
    }
    boolean awaitedOthers =
        last instanceof TaskState.Waiting waiting && !waiting.order().awaited().isEmpty();
    boolean adopted = last instanceof TaskState.Paused && state instanceof TaskState.Running;
    if (state instanceof TaskState.Paused && last instanceof TaskState.Running) {
      pausedSince = time;
    } else if ((state.getClass() != last.getClass() && !adopted) || awaitedOthers) {
      enter(state, time);
    }
    last = state;
  }

  /** When the task began to wait, or its attempt was placed or began to run. */
  Instant entered() {
    return entered;
  }

  private void enter(TaskState state, Instant time) {
    if (state instanceof TaskState.Waiting waiting) {
      failedAfter = waiting.failure().isPresent() ? Duration.between(entered, time) : Duration.ZERO;
    } else if (!(state instanceof TaskState.Placed)) {
      preparingSince = null;
    } else if (preparingSince == null || hasLasted(MAX_PAUSE, time)) {
      preparingSince = time;
      prepared = 0;
    }
    entered = time;
  }

  /** The activity now; also notes the progress of a download. */
  TaskActivity of(TaskState.Open state, AttemptProgress memory, FleetView view, Instant now) {
    TaskActivity activity = progress(state, memory, view, now);
    return state instanceof TaskState.Running running
        ? activity.with(TaskMemory.heldBy(running.leases(), state.order().body(), view))
        : activity;
  }

  private TaskActivity progress(
      TaskState.Open state, AttemptProgress memory, FleetView view, Instant now) {
    if (state instanceof TaskState.Paused) {
      return activity(state, Kind.PAUSED, pausedSince, List.of());
    }
    List<NodeId> own =
        state instanceof TaskState.Attempting current ? List.of(current.node()) : List.of();
    boolean steady =
        state instanceof TaskState.Running
            && !memory.isQueued()
            && hasLasted(STEADY_AFTER, now)
            && hasLasted(failedAfter.multipliedBy(2), now);
    if (failures(state) >= MIN_FAILURES && !steady) {
      return activity(state, Kind.FAILING, firstFailure, own);
    }
    if (state instanceof TaskState.Placed && memory.prepared() > prepared) {
      prepared = memory.prepared();
      preparingSince = now;
    }
    if (preparingSince != null
        && (state instanceof TaskState.Placed || !hasLasted(MAX_PAUSE, now))) {
      return activity(
          state,
          memory.isAtVersionLimit() && state instanceof TaskState.Placed
              ? Kind.VERSION_LIMIT
              : Kind.PREPARING,
          preparingSince,
          own);
    }
    if (state instanceof TaskState.Waiting waiting) {
      return ofWaiting(waiting, view, now);
    }
    if (memory.isQueued()) {
      return fitsNowhere(state.order(), memory.awaitedBytes(), own, view)
          ? activity(state, Kind.NO_ROOM, entered, List.of())
          : activity(state, Kind.QUEUED, entered, own);
    }
    Optional<Instant> awaitsFiles = fileWaits.since(memory.detail(), now);
    if (awaitsFiles.isPresent()) {
      return activity(state, Kind.AWAITING_FILES, awaitsFiles.get(), own);
    }
    return state.order().body() instanceof NetworkTask.HostVirtualMachine || runsSteps(state, view)
        ? activity(state, Kind.PASSIVE, entered, List.of())
        : activity(state, Kind.WORKING, entered, own);
  }

  private TaskActivity ofWaiting(TaskState.Waiting waiting, FleetView view, Instant now) {
    Instant at = Objects.requireNonNullElse(waiting.order().options().at(), Instant.EPOCH);
    Duration pause = TaskDecisions.pause(waiting);
    Instant ready = Collections.max(List.of(at, entered.plus(pause)));
    if (!waiting.order().awaited().isEmpty()
        || now.isBefore(at)
        || (pause.isPositive() && now.isBefore(ready))) {
      return activity(waiting, Kind.PASSIVE, entered, List.of());
    }
    List<NodeId> eligible = eligibleWhenIdle(waiting.order(), view);
    if (eligible.isEmpty()) {
      return activity(waiting, Kind.NO_NODE, ready, eligible);
    }
    // A pipeline queues behind other pipelines, whose steps may run on any node.
    return runsSteps(waiting, view)
        ? activity(waiting, Kind.PASSIVE, ready, List.of())
        : activity(waiting, Kind.QUEUED, ready, eligible)
            .with(TaskMemory.missingOn(Set.copyOf(eligible), waiting.order().body(), view));
  }

  /** The other eligible nodes count, because a waiting attempt moves to one that gets room. */
  private static boolean fitsNowhere(
      TaskState.Order order, long bytes, List<NodeId> own, FleetView view) {
    Predicate<NodeId> tooSmall =
        node ->
            view.capabilities().offerOf(node).filter(offer -> offer.neverFits(bytes)).isPresent();
    return own.stream().anyMatch(tooSmall)
        && eligibleWhenIdle(order, view).stream().allMatch(tooSmall);
  }

  /** Under full load, placement names every eligible node instead of choosing one. */
  private static List<NodeId> eligibleWhenIdle(TaskState.Order order, FleetView view) {
    FleetView full = view.withFreeMemory().with(FleetView.Load.FULL);
    return Placement.of(order.task(), order.body(), full, Set.of())
            instanceof Placement.Nowhere nowhere
        ? nowhere.full()
        : List.of();
  }

  private static boolean runsSteps(TaskState.Open state, FleetView view) {
    NetworkTask.Need own = state.order().body().loads().getFirst();
    return view.releases()
        .resolve(own.component(), own.range())
        .filter(FleetView.ReleaseFacts::runsSteps)
        .isPresent();
  }

  private boolean hasLasted(Duration time, Instant now) {
    return now.isAfter(entered.plus(time));
  }

  private static int failures(TaskState state) {
    return state instanceof TaskState.Open open
        ? open.order().retriesUsed() + open.losses().counted()
        : 0;
  }

  private static TaskActivity activity(
      TaskState.Open state, Kind kind, Instant since, List<NodeId> nodes) {
    return new TaskActivity(
        state.order().origin(),
        kind,
        state.order().body().loads().getFirst().component(),
        since,
        nodes);
  }
}
