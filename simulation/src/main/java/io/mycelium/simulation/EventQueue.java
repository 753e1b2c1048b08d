package io.mycelium.simulation;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Events in virtual time. Those of the same time happen in the order in which they were added. */
public final class EventQueue {
  private long[] times = new long[1_024];
  private long[] orders = new long[1_024];
  private @Nullable Runnable[] events = new Runnable[1_024];
  private int size;
  private long added;
  private long now;

  /** An empty queue at time 0. */
  public EventQueue() {}

  /** The virtual time in nanoseconds: that of the last event. */
  public long now() {
    return now;
  }

  /** The number of events that were added. */
  public long count() {
    return added;
  }

  /** Adds an event. */
  public void at(long time, Runnable event) {
    if (size == times.length) {
      times = Arrays.copyOf(times, 2 * size);
      orders = Arrays.copyOf(orders, 2 * size);
      events = Arrays.copyOf(events, 2 * size);
    }
    int hole = size++;
    long order = added++;
    while (hole > 0 && isBefore(time, order, (hole - 1) / 2)) {
      move((hole - 1) / 2, hole);
      hole = (hole - 1) / 2;
    }
    put(hole, time, order, event);
  }

  /** Lets the next event happen; false if there is none until the given time. */
  public boolean next(long until) {
    if (size == 0 || times[0] > until) {
      return false;
    }
    now = times[0];
    Runnable event = Objects.requireNonNull(events[0]);
    size--;
    sink(times[size], orders[size], events[size]);
    events[size] = null;
    event.run();
    return true;
  }

  private void sink(long time, long order, @Nullable Runnable event) {
    int hole = 0;
    while (2 * hole + 1 < size) {
      int child = 2 * hole + 1;
      if (child + 1 < size && isBefore(times[child + 1], orders[child + 1], child)) {
        child++;
      }
      if (isBefore(time, order, child)) {
        break;
      }
      move(child, hole);
      hole = child;
    }
    put(hole, time, order, event);
  }

  private boolean isBefore(long time, long order, int other) {
    return time != times[other] ? time < times[other] : order < orders[other];
  }

  private void move(int from, int to) {
    put(to, times[from], orders[from], events[from]);
  }

  private void put(int place, long time, long order, @Nullable Runnable event) {
    times[place] = time;
    orders[place] = order;
    events[place] = event;
  }
}
