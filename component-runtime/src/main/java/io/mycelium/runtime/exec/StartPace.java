package io.mycelium.runtime.exec;

import io.mycelium.distribution.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits how many young programs run at once on a node. Short programs that crowd its processors
 * would all last long enough to be watched and measured, which costs more than they do. An older
 * program does not count, so a start waits only briefly.
 */
final class StartPace {
  private final int most;
  private final Duration youth;

  /** Keeps the order of the callers, of whom only the first waits for a place. */
  private final ReentrantLock turn = new ReentrantLock(true);

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private final Deque<Place> young = new ArrayDeque<>();

  /** The place of one program, which is free again at its end or at the end of its youth. */
  final class Place implements AutoCloseable {
    private final Deadline end = Deadline.after(youth);

    @Override
    public void close() {
      lock.lock();
      try {
        young.remove(this);
        ended.signal();
      } finally {
        lock.unlock();
      }
    }
  }

  StartPace(int most, Duration youth) {
    this.most = most;
    this.youth = youth;
  }

  /** Waits for a place. */
  Place enter() throws InterruptedException {
    turn.lock();
    lock.lock();
    try {
      while (young.size() >= most) {
        Deadline oldest = young.getFirst().end;
        if (oldest.isOver()) {
          young.removeFirst();
        } else {
          var _ = ended.await(oldest.left().toNanos(), TimeUnit.NANOSECONDS);
        }
      }
      young.add(new Place());
      return young.getLast();
    } finally {
      lock.unlock();
      turn.unlock();
    }
  }
}
