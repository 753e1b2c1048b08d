package io.mycelium.distribution;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Groups of items that take turns. A new group is last. Not thread-safe. */
final class Rotation<T> implements Turns<T> {
  private final SequencedMap<String, Turns<T>> groups = new LinkedHashMap<>();
  private final Function<T, String> groupOf;
  private final Supplier<Turns<T>> newGroup;

  Rotation(Function<T, String> groupOf, Supplier<Turns<T>> newGroup) {
    this.groupOf = groupOf;
    this.newGroup = newGroup;
  }

  @Override
  public void add(T item) {
    groups.computeIfAbsent(groupOf.apply(item), _ -> newGroup.get()).add(item);
  }

  @Override
  public void remove(T item, boolean hadTurn) {
    String name = groupOf.apply(item);
    Turns<T> group = Objects.requireNonNull(groups.get(name));
    group.remove(item, hadTurn);
    if (group.isEmpty()) {
      groups.remove(name);
    } else if (hadTurn) {
      groups.putLast(name, group);
    }
  }

  @Override
  public boolean isEmpty() {
    return groups.isEmpty();
  }

  @Override
  public Cursor<T> iterator() {
    Iterator<Turns<T>> firstRound = groups.values().iterator();
    Deque<Cursor<T>> laterRounds = new ArrayDeque<>();
    return new Cursor<>() {
      private boolean lastHasMore;
      private boolean keepsTurn;

      @Override
      public boolean hasNext() {
        return firstRound.hasNext() || !laterRounds.isEmpty();
      }

      @Override
      public T next() {
        Cursor<T> group = keepsTurn ? laterRounds.removeLast() : nextGroup();
        T item = group.next();
        keepsTurn = false;
        lastHasMore = group.hasNext();
        if (lastHasMore) {
          laterRounds.add(group);
        }
        return item;
      }

      private Cursor<T> nextGroup() {
        return firstRound.hasNext() ? firstRound.next().iterator() : laterRounds.remove();
      }

      @Override
      public void keepTurn() {
        keepsTurn = lastHasMore;
        if (keepsTurn) {
          laterRounds.getLast().keepTurn();
        }
      }
    };
  }
}
