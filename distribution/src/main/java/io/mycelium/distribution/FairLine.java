package io.mycelium.distribution;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue by priority, and then by age. After {@value #MAX_PASSES} turns in a row have passed the
 * oldest item, that item is next, so none waits forever. Not thread-safe.
 */
public final class FairLine<T> {
  static final int MAX_PASSES = 4;

  /** Bounds the search for an item that fits. */
  private static final int MAX_SKIPPED = 64;

  private record Place<T>(T item, int priority, long sinceMs, long arrival) {}

  private final Comparator<Place<T>> oldestFirst =
      Comparator.<Place<T>>comparingLong(Place::sinceMs).thenComparingLong(Place::arrival);
  private final Map<T, Place<T>> places = new HashMap<>();
  private final NavigableSet<Place<T>> byAge = new TreeSet<>(oldestFirst);
  private final NavigableSet<Place<T>> byPriority =
      new TreeSet<>(
          Comparator.<Place<T>>comparingInt(Place::priority).reversed().thenComparing(oldestFirst));
  private long arrivals;
  private int passes;

  /** Whether the oldest item was last skipped, so that its turn goes to the next oldest. */
  private boolean oldestSkipped;

  private @Nullable T blocker;

  /** Adds an item; one that is in the line keeps its place. Arrival orders equal times. */
  public void add(T item, int priority, long sinceMs) {
    Place<T> place = new Place<>(item, priority, sinceMs, arrivals++);
    if (places.putIfAbsent(item, place) == null) {
      byAge.add(place);
      byPriority.add(place);
    }
  }

  /** Removes an item that has had its turn, if it is in the line. */
  public void take(T item) {
    if (places.containsKey(item)) {
      passes =
          byAge.first().item().equals(item) || (oldestSkipped && passes >= MAX_PASSES)
              ? 0
              : passes + 1;
      remove(item);
    }
  }

  /** Removes an item without a turn; false if it was not in the line. */
  public boolean remove(T item) {
    Place<T> place = places.remove(item);
    return place != null && byAge.remove(place) && byPriority.remove(place);
  }

  /** The number of items. */
  public int size() {
    return places.size();
  }

  /** The item that did not fit in the last search by weight, and held back those behind it. */
  public Optional<T> blocker() {
    return Optional.ofNullable(blocker).filter(places::containsKey);
  }

  /** The next turns of items without weights; lazy and without a search if priorities are equal. */
  public Stream<T> next(int count) {
    if (count <= 0 || places.isEmpty()) {
      return Stream.empty();
    }
    return byPriority.first().priority() == byPriority.last().priority()
        ? byAge.stream().limit(count).map(Place::item)
        : next(count, 0, _ -> 0).stream();
  }

  /** The items of the next turns: at most {@code count}, as far as their weights fit the room. */
  public List<T> next(int count, long room, ToLongFunction<T> weight) {
    return next(count, room, weight, _ -> false);
  }

  /** The same, but skips the items that do not fit and are {@code skippable}. */
  public List<T> next(int count, long room, ToLongFunction<T> weight, Predicate<T> skippable) {
    blocker = null;
    if (count <= 0 || places.isEmpty()) {
      return new ArrayList<>();
    }
    List<T> turns = new ArrayList<>();
    Set<T> seen = new HashSet<>();
    oldestSkipped = false;
    Place<T> oldest = byAge.first();
    Place<T> highest = byPriority.first();
    int passed = passes;
    long left = room;
    while (oldest != null && highest != null && turns.size() < count) {
      T item = (passed < MAX_PASSES ? highest : oldest).item();
      long needed = weight.applyAsLong(item);
      if (needed <= left) {
        left -= needed;
        turns.add(item);
        passed = item.equals(oldest.item()) ? 0 : passed + 1;
      } else if (left > 0 && seen.size() - turns.size() < MAX_SKIPPED && skippable.test(item)) {
        oldestSkipped |= item.equals(byAge.first().item());
      } else {
        blocker = item;
        break;
      }
      seen.add(item);
      oldest = skip(seen, oldest, byAge);
      highest = skip(seen, highest, byPriority);
    }
    return turns;
  }

  private @Nullable Place<T> skip(Set<T> taken, Place<T> from, NavigableSet<Place<T>> order) {
    Place<T> place = from;
    while (place != null && taken.contains(place.item())) {
      place = order.higher(place);
    }
    return place;
  }
}
