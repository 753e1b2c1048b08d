package io.mycelium.persistence;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Shared records in memory. */
public final class MemoryRecords implements SharedRecords {
  private final Map<String, Map<String, String>> kinds = new HashMap<>();
  private boolean down;
  private boolean readOnly;

  /** Refuses or takes writes from now on. */
  public synchronized void setReadOnly(boolean now) {
    readOnly = now;
  }

  public synchronized void setDown(boolean now) {
    down = now;
  }

  private Map<String, String> of(String kind) {
    if (down) {
      throw new JournalUnavailableException("the store is down");
    }
    return kinds.computeIfAbsent(kind, _ -> new TreeMap<>());
  }

  @Override
  public synchronized Map<String, String> all(String kind) {
    return new TreeMap<>(of(kind));
  }

  @Override
  public synchronized String get(String kind, String name) {
    return of(kind).getOrDefault(name, "");
  }

  @Override
  public synchronized boolean swap(String kind, String name, String expected, String next) {
    if (readOnly) {
      throw new JournalUnavailableException("the store is read-only");
    }
    if (get(kind, name).equals(expected)) {
      of(kind).compute(name, (_, _) -> next.isEmpty() ? null : next);
    }
    return get(kind, name).equals(next);
  }
}
