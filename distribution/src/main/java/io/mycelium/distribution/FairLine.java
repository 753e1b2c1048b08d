package io.mycelium.distribution;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A queue by priority. Within one, submitters take turns, as do the jobs of each, and the items of
 * a {@link Lane} go by age. After {@value #MAX_PASSES} turns in a row have passed the priority of
 * the oldest item, that priority is next, so none waits forever. Not thread-safe.
 */
public final class FairLine<T> {
  static final int MAX_PASSES = 4;

  /** Bounds the search for an item that fits. */
  private static final int MAX_SKIPPED = 64;

  private record Place<T>(T item, int priority, Lane lane, long sinceMs, long arrival) {}

  private final Comparator<Place<T>> oldestFirst =
      Comparator.<Place<T>>comparingLong(Place::sinceMs).thenComparingLong(Place::arrival);
  private final Map<T, Place<T>> places = new HashMap<>();
  private final NavigableSet<Place<T>> byAge = new TreeSet<>(oldestFirst);
  private final NavigableMap<Integer, Turns<Place<T>>> byPriority = new TreeMap<>();
  private long arrivals;
  private int passes;

  /** Whether the oldest item was last skipped, so that its turn goes to the next oldest. */
  private boolean oldestSkipped;

  private @Nullable T blocker;

  /** Adds an item; one that is in the line keeps its place. Arrival orders equal times. */
  public void add(T item, int priority, Lane lane, long sinceMs) {
    Place<T> place = new Place<>(item, priority, lane, sinceMs, arrivals++);
    if (places.putIfAbsent(item, place) == null) {
      byAge.add(place);
      byPriority.computeIfAbsent(priority, _ -> bySubmitter()).add(place);
    }
  }

  private Turns<Place<T>> bySubmitter() {
    return new Rotation<>(place -> place.lane().submitter(), this::byJob);
  }

  private Turns<Place<T>> byJob() {
    return new Rotation<>(
        place -> place.lane().job(), () -> new Turns.Sorted<>(new TreeSet<>(oldestFirst)));
  }

  /** Removes an item that has had its turn, if it is in the line. */
  public void take(T item) {
    Place<T> place = places.remove(item);
    if (place != null) {
      passes =
          byAge.first().priority() == place.priority() || (oldestSkipped && passes >= MAX_PASSES)
              ? 0
              : passes + 1;
      leave(place, true);
    }
  }

  /** Removes an item without a turn; false if it was not in the line. */
  public boolean remove(T item) {
    Place<T> place = places.remove(item);
    if (place != null) {
      leave(place, false);
    }
    return place != null;
  }

  private void leave(Place<T> place, boolean hadTurn) {
    byAge.remove(place);
    Turns<Place<T>> level = level(place.priority());
    level.remove(place, hadTurn);
    if (level.isEmpty()) {
      byPriority.remove(place.priority());
    }
  }

  private Turns<Place<T>> level(int priority) {
    return Objects.requireNonNull(byPriority.get(priority));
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
    return byPriority.size() == 1
        ? StreamSupport.stream(level(byPriority.firstKey()).spliterator(), false)
            .limit(count)
            .map(Place::item)
        : next(count, 0, _ -> 0).stream();
  }

  /** The items of the next turns: at most {@code count}, as far as their weights fit the room. */
  public List<T> next(int count, long room, ToLongFunction<T> weight) {
    return next(count, room, weight, _ -> false);
  }

  /** The same, but skips the items that do not fit and are {@code skippable}. */
  public List<T> next(int count, long room, ToLongFunction<T> weight, Predicate<T> skippable) {
    return search(count, room, weight, skippable, MAX_SKIPPED);
  }

  /** The same, but skips every item that does not fit, however long the line is. */
  public List<T> nextThatFit(int count, long room, ToLongFunction<T> weight) {
    return search(count, room, weight, _ -> true, Integer.MAX_VALUE);
  }

  private List<T> search(
      int count, long room, ToLongFunction<T> weight, Predicate<T> skippable, int maxSkipped) {
    blocker = null;
    if (count <= 0 || places.isEmpty()) {
      return new ArrayList<>();
    }
    List<T> turns = new ArrayList<>();
    Set<T> seen = new HashSet<>();
    oldestSkipped = false;
    Place<T> oldest = byAge.first();
    Integer highest = byPriority.lastKey();
    Map<Integer, Turns.Cursor<Place<T>>> unseen = new HashMap<>();
    int passed = passes;
    long left = room;
    while (oldest != null && highest != null && turns.size() < count) {
      int priority = passed < MAX_PASSES ? highest : oldest.priority();
      Turns.Cursor<Place<T>> cursor =
          unseen.computeIfAbsent(priority, each -> level(each).iterator());
      T item = cursor.next().item();
      long needed = weight.applyAsLong(item);
      if (needed <= left) {
        left -= needed;
        turns.add(item);
        passed = priority == oldest.priority() ? 0 : passed + 1;
      } else if (left > 0 && seen.size() - turns.size() < maxSkipped && skippable.test(item)) {
        oldestSkipped |= item.equals(byAge.first().item());
        // The other half of the search is left for other submitters.
        if (seen.size() - turns.size() < maxSkipped / 2) {
          cursor.keepTurn();
        }
      } else {
        blocker = item;
        break;
      }
      seen.add(item);
      oldest = skip(seen, oldest);
      while (highest != null && unseen.containsKey(highest) && !unseen.get(highest).hasNext()) {
        highest = byPriority.lowerKey(highest);
      }
    }
    return turns;
  }

  private @Nullable Place<T> skip(Set<T> taken, Place<T> from) {
    Place<T> place = from;
    while (place != null && taken.contains(place.item())) {
      place = byAge.higher(place);
    }
    return place;
  }
}
