package io.mycelium.actors.service;

import io.mycelium.api.TaskId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The times of a service's observations, by the monotonic clock. They are not stored, so a recovery
 * restarts each wait.
 */
final class ServiceTimes {
  private final Map<TaskId, Duration> draining = new HashMap<>();

  /** When the connections last needed each number of replicas. */
  private final NavigableMap<Integer, Duration> needed = new TreeMap<>();

  private Revisions.@Nullable Failures failing;
  private Duration failedAt = Duration.ZERO;
  private Duration now = Duration.ZERO;

  /** Records the changes since the last call. */
  @SuppressWarnings("ReferenceEquality") // Two failures may be equal.
  void advance(ServiceState state, long connections, Duration time) {
    now = time;
    List<TaskId> tasks = state.in(Replica.Stage.DRAINING).stream().map(Replica::task).toList();
    draining.keySet().retainAll(tasks);
    tasks.forEach(task -> draining.putIfAbsent(task, now));
    if (state.revisions().failing() != failing) {
      failing = state.revisions().failing();
      failedAt = now;
    }
    ServiceRule rule = state.rule();
    if (rule == null) {
      needed.clear();
      return;
    }
    if (needed.isEmpty()) {
      needed.put(state.wanted(), now);
    }
    needed.values().removeIf(at -> now.minus(at).compareTo(rule.scaling().idle()) >= 0);
    needed.tailMap(state.wanted(), false).clear();
    needed.put(rule.scaling().needed(connections), now);
  }

  Duration now() {
    return now;
  }

  /** The most replicas that were needed within the rule's idle time. */
  int needed() {
    return needed.lastKey();
  }

  Duration drainingFor(Replica replica) {
    return now.minus(draining.getOrDefault(replica.task(), now));
  }

  /** The time since these failures; 0 if they are not stored yet. */
  @SuppressWarnings("ReferenceEquality") // Two failures may be equal.
  Duration since(Revisions.Failures failures) {
    return failures == failing ? now.minus(failedAt) : Duration.ZERO;
  }
}
