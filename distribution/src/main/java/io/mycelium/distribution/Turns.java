package io.mycelium.distribution;

import java.util.Iterator;
import java.util.NavigableSet;

/** Waiting items, which are iterated in the order of their turns. */
interface Turns<T> extends Iterable<T> {
  void add(T item);

  /** Removes an item that waits here. */
  void remove(T item, boolean hadTurn);

  boolean isEmpty();

  /** Turns in a fixed order. */
  record Sorted<T>(NavigableSet<T> items) implements Turns<T> {
    @Override
    public void add(T item) {
      items.add(item);
    }

    @Override
    public void remove(T item, boolean hadTurn) {
      items.remove(item);
    }

    @Override
    public boolean isEmpty() {
      return items.isEmpty();
    }

    @Override
    public Iterator<T> iterator() {
      return items.iterator();
    }
  }
}
