package io.mycelium.benchmarks.eviction;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.runtime.memory.ComponentMemoryManager;
import io.mycelium.runtime.memory.LRUTracker;
import io.mycelium.runtime.memory.MemoryLimits;
import io.mycelium.runtime.memory.MemoryUsage;
import io.mycelium.runtime.memory.SlotKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** Replays traces against eviction policies and sums the cost of the loads. */
final class Evictions {
  private static final long NANOS_BETWEEN_USES = 1_000_000_000;

  private Evictions() {}

  /** The total time of a trace's loads with a cache that only reports hits and misses. */
  static double reloadSeconds(EvictionTrace trace, EvictionBaseline.Cache cache) {
    long milliseconds = 0;
    for (EvictionTrace.Use use : trace.uses()) {
      if (!cache.use(use.loaded(), use.bytes())) {
        milliseconds += use.reloadMs();
      }
    }
    return milliseconds / 1000.0;
  }

  /**
   * The total time of a trace's loads with a node's policy. Its three limits are nearly equal, so
   * that it holds as many bytes as the others; a slot is in use only until the next use of another.
   */
  static double reloadSeconds(EvictionTrace trace) {
    LRUTracker tracker = new LRUTracker();
    long hard = trace.capacityBytes();
    ComponentMemoryManager manager =
        new ComponentMemoryManager(
            new MemoryLimits(hard - 2, hard - 1, hard, Duration.ZERO), tracker);
    Map<String, MemoryUsage> held = new HashMap<>();
    long milliseconds = 0;
    long now = 0;
    long generation = 0;
    for (EvictionTrace.Use use : trace.uses()) {
      now += NANOS_BETWEEN_USES;
      MemoryUsage usage = held.get(use.loaded());
      if (usage == null) {
        milliseconds += use.reloadMs();
        usage = new MemoryUsage(new SlotKey(component(use), ++generation), use.bytes(), 0);
        makeRoom(manager, tracker, held, use.bytes(), now);
        tracker.loaded(usage.slot(), now, Duration.ofMillis(use.reloadMs()));
        held.put(use.loaded(), usage);
      }
      tracker.used(usage.slot(), now);
    }
    return milliseconds / 1000.0;
  }

  /** A node counts the uses of all versions of a component together. */
  private static ComponentId component(EvictionTrace.Use use) {
    return new ComponentId(use.component());
  }

  private static void makeRoom(
      ComponentMemoryManager manager,
      LRUTracker tracker,
      Map<String, MemoryUsage> held,
      long bytes,
      long now) {
    switch (manager.admit(held.values(), bytes, now)) {
      case ComponentMemoryManager.Admission.Admitted(var evictFirst) ->
          evictFirst.forEach(
              slot -> {
                held.values().removeIf(usage -> usage.slot().equals(slot));
                tracker.removed(slot);
              });
      case ComponentMemoryManager.Admission.Refused(var reason) ->
          throw new RunFailedException("a trace does not fit: " + reason);
    }
  }

  /** The time of the first loads, which is the minimum for any policy. */
  static double firstLoadsSeconds(EvictionTrace trace) {
    return trace.uses().stream().distinct().mapToLong(EvictionTrace.Use::reloadMs).sum() / 1000.0;
  }

  /** Plain LRU, which evicts the least recently used entry. */
  static EvictionBaseline.Cache leastRecentlyUsed(long capacityBytes) {
    LinkedHashMap<String, Integer> held = new LinkedHashMap<>(16, 0.75f, true);
    long[] used = {0};
    return (key, bytes) -> {
      if (held.get(key) != null) {
        return true;
      }
      held.put(key, bytes);
      used[0] += bytes;
      Iterator<Integer> oldest = held.values().iterator();
      while (used[0] > capacityBytes && oldest.hasNext()) {
        used[0] -= oldest.next();
        oldest.remove();
      }
      return false;
    };
  }
}
