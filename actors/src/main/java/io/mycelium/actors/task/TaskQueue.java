package io.mycelium.actors.task;

import io.mycelium.actors.instance.InstanceId;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * The open tasks whose entities live on this node: where they are placed, and which wait for room.
 *
 * <p>Task ids are hashed over the shards, so these tasks are an even sample of all. Each node
 * balances its own tasks and fills its own share of every instance, which needs no gossip and so
 * holds within a burst. Nothing is stored: entities report again when they recover. Thread-safe.
 */
public final class TaskQueue {
  private final QueueLimits limits;
  private final DoubleSupplier share;
  private final Map<TaskId, InstanceId> placed = new HashMap<>();
  private final Map<InstanceId, Integer> onInstance = new HashMap<>();
  private final Map<NodeId, Integer> onNode = new HashMap<>();
  private final Map<TaskId, Waiter> waiting = new HashMap<>();

  /** For each full instance, the tasks that could run there, the oldest first. */
  private final Map<InstanceId, Map<TaskId, Waiter>> lines = new HashMap<>();

  private final Set<TaskId> woken = new HashSet<>();
  private long inputBytes;

  /**
   * A task that waits for a node.
   *
   * @param inputBytes the size of the task's input
   * @param full the instances that are eligible for the task but full
   * @param wake called, under the lock, when it is the task's turn at one of them
   */
  record Waiter(int inputBytes, List<InstanceId> full, Runnable wake) {}

  /**
   * An empty queue.
   *
   * @param share the part of all task shards that this node hosts, above 0 and at most 1
   */
  public TaskQueue(QueueLimits limits, DoubleSupplier share) {
    this.limits = limits;
    this.share = share;
  }

  /** Why one more task may not wait; empty if it may. */
  synchronized Optional<String> refusal(int moreInputBytes) {
    return limits.exceededBy(waiting.size() + 1, inputBytes + moreInputBytes);
  }

  /** Queues the task; it keeps its position in the queues that it is already in. */
  synchronized void waits(TaskId task, Waiter waiter) {
    unplace(task);
    dequeue(task, waiter.full());
    waiting.put(task, waiter);
    inputBytes += waiter.inputBytes();
    for (InstanceId instance : waiter.full()) {
      lines.computeIfAbsent(instance, _ -> new LinkedHashMap<>()).put(task, waiter);
      wakeNext(instance);
    }
  }

  /** The task has an attempt on the instance. */
  synchronized void placed(TaskId task, InstanceId instance) {
    if (!instance.equals(placed.get(task))) {
      unplace(task);
      placed.put(task, instance);
      count(instance, 1);
      dequeue(task, List.of());
    }
  }

  /** The task has ended, or its entity has left this node. */
  synchronized void remove(TaskId task) {
    unplace(task);
    dequeue(task, List.of());
  }

  /** The load as one task sees it; tasks that have waited longer get free room first. */
  FleetView.Load loadFor(TaskId task) {
    return (node, component) -> usage(task, node, component);
  }

  private synchronized FleetView.Usage usage(TaskId task, NodeId node, ComponentId component) {
    InstanceId instance = new InstanceId(node, component);
    int own = onNode.getOrDefault(node, 0);
    // One task is too small a sample, so only the further ones are scaled to the fleet.
    long tasks = own == 0 ? 0 : 1 + Math.round((own - 1) / share.getAsDouble());
    boolean hasRoom =
        lines.getOrDefault(instance, Map.of()).size() < room(instance)
            || next(instance).anyMatch(entry -> entry.getKey().equals(task));
    return new FleetView.Usage(tasks, onInstance.containsKey(instance), hasRoom);
  }

  private int room(InstanceId instance) {
    int capacity = Math.max(1, (int) (RunnerCommand.MAX_RUNNING * share.getAsDouble()));
    return Math.max(0, capacity - onInstance.getOrDefault(instance, 0));
  }

  private Stream<Map.Entry<TaskId, Waiter>> next(InstanceId instance) {
    return lines.getOrDefault(instance, Map.of()).entrySet().stream().limit(room(instance));
  }

  private void wakeNext(InstanceId instance) {
    next(instance)
        .forEach(
            entry -> {
              if (woken.add(entry.getKey())) {
                entry.getValue().wake().run();
              }
            });
  }

  private void unplace(TaskId task) {
    InstanceId instance = placed.remove(task);
    if (instance != null) {
      count(instance, -1);
      wakeNext(instance);
    }
  }

  private void count(InstanceId instance, int change) {
    onInstance.merge(instance, change, Integer::sum);
    onInstance.remove(instance, 0);
    onNode.merge(instance.node(), change, Integer::sum);
    onNode.remove(instance.node(), 0);
  }

  private void dequeue(TaskId task, List<InstanceId> kept) {
    Waiter waiter = waiting.remove(task);
    if (waiter == null) {
      return;
    }
    woken.remove(task);
    inputBytes -= waiter.inputBytes();
    for (InstanceId instance : waiter.full()) {
      Map<TaskId, Waiter> line = lines.get(instance);
      if (line != null && !kept.contains(instance)) {
        line.remove(task);
        lines.remove(instance, Map.of());
        wakeNext(instance);
      }
    }
  }
}
