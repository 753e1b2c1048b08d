package io.mycelium.actors.task;

import io.mycelium.actors.task.TaskQueue.PoolId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * Finds the components whose tasks end quickly on the member that has their entities. The time
 * includes their wait there, so a member that is slow or overloaded has none. Not thread-safe.
 */
final class QuickTasks {
  /** The longest stay of a quick task, and how long its end counts. */
  static final Duration LIMIT = Duration.ofMillis(500);

  private final NodeId self;
  private final LongSupplier nanos;

  /** When the open tasks were placed on this member, the oldest first. */
  private final Map<PoolId, SequencedMap<TaskId, Long>> open = new HashMap<>();

  /** When the last task has ended, if it was quick. */
  private final Map<PoolId, Long> ended = new HashMap<>();

  QuickTasks(NodeId self, LongSupplier nanos) {
    this.self = self;
    this.nanos = nanos;
  }

  void placed(TaskId task, PoolId pool) {
    if (pool.node().equals(self) && pool.component() != null) {
      open.computeIfAbsent(pool, _ -> new LinkedHashMap<>()).put(task, nanos.getAsLong());
    }
  }

  void left(TaskId task, PoolId pool) {
    Map<TaskId, Long> tasks = open.get(pool);
    Long since = tasks == null ? null : tasks.remove(task);
    if (since != null) {
      open.remove(pool, Map.of());
      ended.compute(pool, (_, _) -> isRecent(since) ? nanos.getAsLong() : null);
    }
  }

  boolean areIn(PoolId pool) {
    Long last = ended.get(pool);
    SequencedMap<TaskId, Long> tasks = open.get(pool);
    return last != null
        && isRecent(last)
        && (tasks == null || isRecent(tasks.firstEntry().getValue()));
  }

  private boolean isRecent(long sinceNanos) {
    return nanos.getAsLong() - sinceNanos < LIMIT.toNanos();
  }
}
