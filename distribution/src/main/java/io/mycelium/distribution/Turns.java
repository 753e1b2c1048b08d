package io.mycelium.distribution;

import java.util.Iterator;
import java.util.NavigableSet;

/** Waiting items, which are iterated in the order of their turns. */
interface Turns<T> extends Iterable<T> {
  void add(T item);

  /** Removes an item that waits here. */
  void remove(T item, boolean hadTurn);

  boolean isEmpty();

  @Override
  Cursor<T> iterator();

  /** An iterator over turns. */
  interface Cursor<T> extends Iterator<T> {
    /** The last item was skipped, so its turn goes to the next item of its group. */
    void keepTurn();
  }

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
    public Cursor<T> iterator() {
      Iterator<T> rest = items.iterator();
      return new Cursor<>() {
        @Override
        public boolean hasNext() {
          return rest.hasNext();
        }

        @Override
        public T next() {
          return rest.next();
        }

        @Override
        public void keepTurn() {}
      };
    }
  }
}
