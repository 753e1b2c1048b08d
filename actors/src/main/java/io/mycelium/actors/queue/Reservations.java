package io.mycelium.actors.queue;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The holders of processors, and which of them were there before each waiter. Not thread-safe. */
public final class Reservations<T> {
  private record Held(long number, int milliCpus) {}

  private final Map<T, Held> held = new HashMap<>();
  private final Map<T, Long> arrivals = new HashMap<>();
  private long grants;
  private long total;

  /** Notes a waiter, unless it is known. */
  public void waits(T item) {
    arrivals.putIfAbsent(item, grants);
  }

  /** Forgets a waiter. */
  public void stopsWaiting(T item) {
    arrivals.remove(item);
  }

  /** Reserves processors for an item that has none. */
  public void hold(T item, int milliCpus) {
    stopsWaiting(item);
    held.put(item, new Held(grants++, milliCpus));
    total += milliCpus;
  }

  /** Ends the item's reservation, if it has one. */
  public void release(T item) {
    Held ended = held.remove(item);
    total -= ended == null ? 0 : ended.milliCpus();
  }

  /** The holder that has had its processors for the longest time. */
  public Optional<T> oldest() {
    return held.entrySet().stream()
        .min(Comparator.comparingLong(each -> each.getValue().number()))
        .map(Map.Entry::getKey);
  }

  /** The thousandths of processors that are reserved. */
  public long total() {
    return total;
  }

  /**
   * The thousandths that were reserved before the waiter came. While they alone keep it waiting,
   * others may pass it: their holders may never end.
   */
  public long before(T waiter) {
    long arrival = arrivals.getOrDefault(waiter, grants);
    return held.values().stream()
        .filter(each -> each.number() < arrival)
        .mapToLong(Held::milliCpus)
        .sum();
  }
}
