package io.mycelium.node.api.live;

import io.mycelium.actors.job.ItemPace;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import java.util.HashMap;
import java.util.Map;

/** Keeps an {@link ItemPace} for each operation of each run whose tasks are ending. Thread-safe. */
final class StepPaces {
  private record Key(TaskId run, ComponentId component, String operation) {}

  private final Map<Key, ItemPace> paces = new HashMap<>();

  /** Notes the end of a step's task, and returns the fewest open tasks of that step, or 0. */
  synchronized int width(TaskId run, TaskReply.Description task, long nowMs) {
    Work work = task.body().work();
    paces.values().removeIf(pace -> pace.isIdle(nowMs));
    Key key = new Key(run, task.body().loads().getFirst().component(), work.operation());
    ItemPace pace = paces.computeIfAbsent(key, _ -> new ItemPace());
    pace.saw(task, nowMs);
    return pace.isQuick(nowMs) ? ItemPace.shortWidth(work) : 0;
  }
}
