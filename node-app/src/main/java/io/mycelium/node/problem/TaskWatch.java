package io.mycelium.node.problem;

import io.mycelium.actors.task.TaskActivity;
import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Keeps the activities of the open tasks whose entities live on this member. Thread-safe. */
public final class TaskWatch implements TaskObserver {
  /** A waiting task looks for a node at each change of the fleet; it is read less often. */
  private static final Duration READ_EVERY = Duration.ofSeconds(10);

  /** How long work counts as going on after a task's end, until the next one has started. */
  private static final Duration HANDOVER = Duration.ofSeconds(30);

  private final LongSupplier nanos;
  private final Map<TaskId, Seen> open = new ConcurrentHashMap<>();
  private final Map<String, Long> endedNanos = new ConcurrentHashMap<>();

  private record Seen(TaskActivity activity, boolean waiting, long nanos) {}

  /** Measures with this monotonic clock. */
  public TaskWatch(LongSupplier nanos) {
    this.nanos = nanos;
  }

  @Override
  public void checked(TaskId task, TaskState.Open state, Supplier<TaskActivity> activity) {
    long now = nanos.getAsLong();
    boolean waiting = state instanceof TaskState.Waiting;
    Seen last = open.get(task);
    if (last == null || !waiting || !last.waiting() || now - last.nanos() >= READ_EVERY.toNanos()) {
      open.put(task, new Seen(activity.get(), waiting, now));
    }
  }

  @Override
  public Consumer<TaskState> writing(TaskId task) {
    return state -> {
      if (state instanceof TaskState.Ended) {
        left(task);
      }
    };
  }

  @Override
  public void left(TaskId task) {
    Seen last = open.remove(task);
    if (last != null) {
      TaskProblems.busy(last.activity()).forEach(key -> endedNanos.put(key, nanos.getAsLong()));
    }
  }

  /** The tasks that have made no progress for {@code limit}, and where work goes on. */
  public TaskProblems.Report report(Duration limit, Instant now) {
    endedNanos.values().removeIf(ended -> nanos.getAsLong() - ended > HANDOVER.toNanos());
    Map<TaskId, TaskActivity> all = new HashMap<>();
    open.forEach((task, seen) -> all.put(task, seen.activity()));
    return TaskProblems.report(all, endedNanos.keySet(), limit, now);
  }
}
