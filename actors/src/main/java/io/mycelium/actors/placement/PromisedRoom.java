package io.mycelium.actors.placement;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The room for which this node's tasks have moved, until the reports of their new nodes show it.
 * Without this count, all attempts that wait would move to the one free place. Thread-safe.
 */
public final class PromisedRoom {
  /** A node reports every 5 s, and a worker's report passes its gateway. */
  public static final Duration LIFETIME = Duration.ofSeconds(10);

  /** Memory for programs, and thousandths of processors. */
  public record Amount(long memoryBytes, long milliCpus) {
    public static final Amount NONE = new Amount(0, 0);

    public Amount plus(Amount more) {
      return new Amount(memoryBytes + more.memoryBytes, milliCpus + more.milliCpus);
    }
  }

  private record Promise(NodeId node, Amount amount, long sinceNanos) {}

  private final Map<TaskId, Promise> promises = new HashMap<>();

  /** Replaces the task's promise; {@code choice} gets the amounts that other tasks have. */
  public synchronized Optional<Placement.Here> promise(
      TaskId task,
      Amount amount,
      long nowNanos,
      Function<Map<NodeId, Amount>, Optional<Placement.Here>> choice) {
    promises.remove(task);
    promises.values().removeIf(old -> nowNanos - old.sinceNanos() >= LIFETIME.toNanos());
    Map<NodeId, Amount> others = new HashMap<>();
    promises.values().forEach(each -> others.merge(each.node(), each.amount(), Amount::plus));
    Optional<Placement.Here> chosen = choice.apply(others);
    chosen.ifPresent(here -> promises.put(task, new Promise(here.node(), amount, nowNanos)));
    return chosen;
  }
}
