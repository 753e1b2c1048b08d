package io.mycelium.runtime.lifecycle;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The time at which each key was marked, on a monotonic clock. */
public final class Timestamps<K> {
  private final Map<K, Long> nanosByKey = new HashMap<>();

  public void mark(K key, long nowNanos) {
    nanosByKey.put(key, nowNanos);
  }

  public void clear() {
    nanosByKey.clear();
  }

  /** Forgets all other keys, and marks those that are new. */
  public void retain(Collection<K> keys, long nowNanos) {
    nanosByKey.keySet().retainAll(keys);
    keys.forEach(key -> nanosByKey.putIfAbsent(key, nowNanos));
  }

  /** Retains the keys of the items; returns those marked a period ago, and marks them again. */
  public <T> List<T> due(List<T> items, Function<T, K> key, Duration period, long nowNanos) {
    retain(items.stream().map(key).toList(), nowNanos);
    List<T> due =
        items.stream()
            .filter(item -> nanos(key.apply(item), nowNanos) >= period.toNanos())
            .toList();
    due.forEach(item -> mark(key.apply(item), nowNanos));
    return due;
  }

  /** The time since the key was marked; 0 for a key that is not marked. */
  public long nanos(K key, long nowNanos) {
    return nowNanos - nanosByKey.getOrDefault(key, nowNanos);
  }
}
