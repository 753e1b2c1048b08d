package io.mycelium.node.api.task;

import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Delays submissions while this node is behind with the tasks that it has accepted, so that
 * finishing them gets the processor first. It refuses nothing.
 *
 * <p>A task is pending while its attempt waits for the fleet itself: to be started, or for a write.
 * Running and queued tasks are not, so a queue of long tasks delays nobody. Neither does a slow
 * download, because a component is behind only while its tasks keep ending. Thread-safe.
 */
public final class SubmissionPace implements TaskObserver {
  /** Enough pending tasks of one component to fill the journal's groups. */
  static final int MAX_PENDING = 128;

  /** The longest delay, and for how long after an end a component's tasks count as ending. */
  static final Duration MAX_DELAY = Duration.ofSeconds(1);

  private final LongSupplier nanos;
  private final Map<TaskId, Progress> attempting = new ConcurrentHashMap<>();
  private final Map<String, Progress> components = new ConcurrentHashMap<>();

  /** Measures with this monotonic clock. */
  public SubmissionPace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** The wait before a task of this component is submitted; empty if it need not wait. */
  public Optional<Runnable> delay(String component) {
    return Optional.ofNullable(components.get(component))
        .filter(Progress::isBehind)
        .map(progress -> progress::await);
  }

  @Override
  public void recovered(TaskId task, TaskState state) {
    stored(task, state);
  }

  @Override
  public Consumer<TaskState> writing(TaskId task) {
    Progress progress = attempting.get(task);
    if (progress != null) {
      progress.update(task, true);
    }
    return state -> stored(task, state);
  }

  @Override
  public void left(TaskId task) {
    Progress progress = attempting.remove(task);
    if (progress != null) {
      progress.update(task, false);
    }
  }

  private void stored(TaskId task, TaskState state) {
    if (state instanceof TaskState.Attempting current) {
      attempting
          .computeIfAbsent(task, _ -> progressOf(current))
          .update(task, state instanceof TaskState.Placed);
      return;
    }
    Progress progress = attempting.get(task);
    if (progress != null && state instanceof TaskState.Ended) {
      progress.ended();
    }
    left(task);
  }

  private Progress progressOf(TaskState.Known task) {
    String component = task.order().body().loads().getFirst().component().value();
    return components.computeIfAbsent(component, _ -> new Progress());
  }

  /** The pending tasks of one component. */
  private final class Progress {
    private final Set<TaskId> pending = new HashSet<>();
    private long endingUntilNanos = nanos.getAsLong();

    synchronized void update(TaskId task, boolean isPending) {
      if (isPending) {
        pending.add(task);
      } else if (pending.remove(task) && pending.size() == MAX_PENDING - 1) {
        notifyAll();
      }
    }

    synchronized void ended() {
      endingUntilNanos = nanos.getAsLong() + MAX_DELAY.toNanos();
    }

    synchronized boolean isBehind() {
      return pending.size() >= MAX_PENDING && endingUntilNanos - nanos.getAsLong() > 0;
    }

    synchronized void await() {
      long end = nanos.getAsLong() + MAX_DELAY.toNanos();
      try {
        for (long left = MAX_DELAY.toNanos();
            left > 0 && isBehind();
            left = end - nanos.getAsLong()) {
          TimeUnit.NANOSECONDS.timedWait(this, left);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
