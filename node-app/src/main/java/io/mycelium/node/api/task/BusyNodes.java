package io.mycelium.node.api.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.views.TaskLine;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Tells entities, which must not block, whether a node has tasks besides those of its residents.
 * The list of tasks is read only while somebody asks. Thread-safe.
 */
public final class BusyNodes {
  private final Set<NodeId> asked = ConcurrentHashMap.newKeySet();
  private volatile Set<NodeId> idle = Set.of();

  /** True unless the last {@link #refresh} has looked at the node, and found no such task. */
  public boolean isBusy(NodeId node) {
    asked.add(node);
    return !idle.contains(node);
  }

  /** Looks at the nodes that were asked for since the last call. Blocks. */
  public void refresh(TaskBoard tasks, Function<TaskId, TaskOrigin> origins) {
    Set<NodeId> nodes = new HashSet<>(asked);
    asked.removeAll(nodes);
    if (!nodes.isEmpty()) {
      for (TaskLine task : tasks.select(line -> !line.hasEnded() && !line.node().isEmpty())) {
        NodeId node = new NodeId(task.node());
        if (nodes.contains(node)
            && !(origins.apply(new TaskId(task.task())) instanceof TaskOrigin.Resident)) {
          nodes.remove(node);
        }
      }
    }
    idle = Set.copyOf(nodes);
  }
}
