package io.mycelium.actors.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.PromisedRoom;
import io.mycelium.actors.queue.Reservations;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.FairLine;
import io.mycelium.distribution.Lane;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open tasks whose entities live on this node: where they are placed, and which wait for room.
 *
 * <p>Task ids are hashed over the shards, so these tasks are an even sample of all. Each node
 * balances its own tasks and fills its own share of every instance, which needs no gossip and so
 * holds within a burst. Nothing is stored: entities report again when they recover.
 *
 * <p>A task takes room in one pool of a node: in that of its component or, if it reserves
 * processors, in theirs. Thread-safe.
 */
public final class TaskQueue {
  private volatile QueueLimits limits;
  private final DoubleSupplier share;
  private final Map<TaskId, Demand> placed = new HashMap<>();
  private final Map<PoolId, Pool> pools = new HashMap<>();
  private final Map<NodeId, Integer> onNode = new HashMap<>();
  private final Map<TaskId, Waiter> waiting = new HashMap<>();
  private final Set<TaskId> woken = new HashSet<>();
  private final Set<TaskId> orderSensitive = new HashSet<>();
  private final SharedWaits sharedWaits = new SharedWaits();
  private final PromisedRoom promised = new PromisedRoom();
  private final WaitingItems items = new WaitingItems();
  private final QuickTasks quick;
  private long inputBytes;

  /** An instance, or without a component the processors of the node. */
  record PoolId(NodeId node, @Nullable ComponentId component) {}

  /** Room for one task in a pool; the amounts are 0 for an instance. */
  record Demand(PoolId pool, int milliCpus, int offeredMilliCpus) {}

  /**
   * A task that waits for a node.
   *
   * @param inputBytes the size of the task's input
   * @param sinceMs since when it is ready to run
   * @param full the pools that are eligible for the task but full
   * @param wake called, under the lock, when it is the task's turn at one of them
   */
  record Waiter(
      int inputBytes,
      Scheduling options,
      Lane lane,
      long sinceMs,
      List<Demand> full,
      Runnable wake) {}

  private static final class Pool {
    final FairLine<TaskId> line = new FairLine<>();
    final Reservations<TaskId> cpus = new Reservations<>();
    int tasks;
    int offeredMilliCpus;
  }

  /**
   * An empty queue.
   *
   * @param share the part of all task shards that this node hosts, above 0 and at most 1
   * @param self this node
   */
  public TaskQueue(QueueLimits limits, DoubleSupplier share, NodeId self, LongSupplier nanos) {
    this.quick = new QuickTasks(self, nanos);
    this.limits = limits;
    this.share = share;
  }

  /** Why one more task may not wait; empty if it may. */
  synchronized Optional<String> refusal(Lane lane, int moreInputBytes, boolean deferred) {
    if (!lane.job().isEmpty()) {
      Optional<String> exceeded = items.refusal(lane, moreInputBytes, limits);
      if (exceeded.isPresent()) {
        return exceeded;
      }
    }
    if (deferred) {
      return limits
          .exceededBy(2 * (waiting.size() + 1), 2 * (inputBytes + moreInputBytes))
          .map(limit -> limit + ", and half of that for a task with the option at or after");
    }
    return limits.exceededBy(waiting.size() + 1, inputBytes + moreInputBytes);
  }

  PromisedRoom promised() {
    return promised;
  }

  SharedWaits sharedWaits() {
    return sharedWaits;
  }

  /** Whether a waiting task has a priority or reserves processors. */
  synchronized boolean isOrderSensitive() {
    return !orderSensitive.isEmpty();
  }

  /** Queues the task; it keeps its position in the queues that it is already in. */
  synchronized void waits(TaskId task, Waiter waiter) {
    unplace(task);
    dequeue(task, waiter.full());
    waiting.put(task, waiter);
    countWaiter(waiter, 1);
    if (waiter.options().priority() != 0 || waiter.options().milliCpus() > 0) {
      orderSensitive.add(task);
    }
    for (Demand demand : waiter.full()) {
      pool(demand).offeredMilliCpus = demand.offeredMilliCpus();
      pool(demand).line.add(task, waiter.options().priority(), waiter.lane(), waiter.sinceMs());
      if (demand.milliCpus() > 0) {
        pool(demand).cpus.waits(task);
      }
      changed(demand);
    }
  }

  /** The task has an attempt in the pool. */
  synchronized void placed(TaskId task, Demand demand) {
    Demand before = placed.get(task);
    if (before == null || !before.pool().equals(demand.pool())) {
      unplace(task);
      placed.put(task, demand);
      count(demand, 1);
      quick.placed(task, demand.pool());
      if (demand.milliCpus() > 0) {
        pool(demand).cpus.hold(task, demand.milliCpus());
      }
      pool(demand).line.take(task);
      dequeue(task, List.of());
    }
  }

  /** The task has ended, or its entity has left this node. */
  synchronized void remove(TaskId task) {
    unplace(task);
    dequeue(task, List.of());
  }

  /** The load as one task sees it; the tasks before it in the queue get free room first. */
  synchronized FleetView.Usage usage(TaskId task, Demand demand) {
    int own = onNode.getOrDefault(demand.pool().node(), 0);
    // One task is too small a sample, so only the further ones are scaled to the fleet.
    // The items of a job are in every queue alike.
    int unscaled = own == 0 || TaskOrigin.claimedBy(task).isBulk() ? 0 : 1;
    long tasks = unscaled + Math.round((own - unscaled) / share.getAsDouble());
    Pool pool = pools.get(demand.pool());
    if (pool == null) {
      return new FleetView.Usage(tasks, false, true, 0, quick.areIn(demand.pool()));
    }
    boolean isInstance = demand.pool().component() != null;
    boolean hasCpus =
        isInstance
            || (pool.line.size() == 0
                && pool.cpus.total() + demand.milliCpus() <= demand.offeredMilliCpus());
    boolean hasRoom =
        (hasCpus && pool.line.size() < room(pool))
            || (waiting.containsKey(task) && next(demand).anyMatch(task::equals));
    return new FleetView.Usage(
        tasks, isInstance && pool.tasks > 0, hasRoom, 0, quick.areIn(demand.pool()));
  }

  /** The tasks that keep this one from the processors of one of its nodes, in words. */
  synchronized List<String> blockers(TaskId task) {
    return Optional.ofNullable(waiting.get(task)).stream()
        .flatMap(waiter -> waiter.full().stream())
        .limit(1)
        .map(this::pool)
        .flatMap(
            pool ->
                Stream.of(
                    pool.cpus.oldest().map(holder -> "task " + holder + " holds CPUs"),
                    pool.line
                        .blocker()
                        .filter(first -> !first.equals(task))
                        .map(first -> "task " + first + " is next")))
        .flatMap(Optional::stream)
        .toList();
  }

  private void countWaiter(Waiter waiter, int change) {
    long bytes = (long) change * waiter.inputBytes();
    inputBytes += bytes;
    if (!waiter.lane().job().isEmpty()) {
      items.count(waiter.lane(), change, bytes);
    }
  }

  private Pool pool(Demand demand) {
    return pools.computeIfAbsent(demand.pool(), _ -> new Pool());
  }

  private Waiter waiter(TaskId task) {
    return Objects.requireNonNull(waiting.get(task));
  }

  private int room(Pool pool) {
    return Math.max(1, (int) (RunnerCommand.MAX_RUNNING * share.getAsDouble())) - pool.tasks;
  }

  private Stream<TaskId> next(Demand demand) {
    Pool pool = pool(demand);
    if (demand.milliCpus() == 0) {
      return pool.line.next(room(pool));
    }
    return pool
        .line
        .next(
            room(pool),
            pool.offeredMilliCpus - pool.cpus.total(),
            task -> waiter(task).options().milliCpus(),
            task ->
                pool.cpus.before(task) + waiter(task).options().milliCpus() > pool.offeredMilliCpus)
        .stream();
  }

  /** Wakes the tasks whose turn it is, and forgets a pool that is not used. */
  private void changed(Demand demand) {
    Pool pool = pool(demand);
    next(demand).filter(woken::add).forEach(task -> waiter(task).wake().run());
    if (pool.tasks == 0 && pool.line.size() == 0) {
      pools.remove(demand.pool());
    }
  }

  private void unplace(TaskId task) {
    Demand demand = placed.remove(task);
    if (demand != null) {
      count(demand, -1);
      quick.left(task, demand.pool());
      pool(demand).cpus.release(task);
      changed(demand);
    }
  }

  private void count(Demand demand, int change) {
    pool(demand).tasks += change;
    onNode.merge(demand.pool().node(), change, Integer::sum);
    onNode.remove(demand.pool().node(), 0);
  }

  private void dequeue(TaskId task, List<Demand> kept) {
    Waiter waiter = waiting.remove(task);
    if (waiter == null) {
      return;
    }
    woken.remove(task);
    orderSensitive.remove(task);
    countWaiter(waiter, -1);
    for (Demand demand : waiter.full()) {
      if (!kept.contains(demand)) {
        pool(demand).line.remove(task);
        pool(demand).cpus.stopsWaiting(task);
        changed(demand);
      }
    }
  }

  /** Changes the limits; the tasks that wait already stay. */
  public void limit(QueueLimits next) {
    limits = next;
  }
}
