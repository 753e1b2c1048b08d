package io.mycelium.storage.replication;

import io.mycelium.api.Registration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Exclusive locks on byte ranges. Overlapping ones are granted in the order of the calls. */
final class RangeLock {
  private record Range(long start, long end) {}

  private final Map<Long, Range> queue = new LinkedHashMap<>();
  private long tickets;

  Registration lockAll() throws InterruptedException {
    return lock(0, Long.MAX_VALUE);
  }

  synchronized Registration lock(long offset, long length) throws InterruptedException {
    long ticket = tickets++;
    Range range = new Range(offset, offset + length);
    queue.put(ticket, range);
    try {
      while (isBlocked(ticket, range)) {
        wait();
      }
    } catch (InterruptedException e) {
      unlock(ticket);
      throw e;
    }
    return () -> unlock(ticket);
  }

  private boolean isBlocked(long ticket, Range range) {
    return queue.entrySet().stream()
        .takeWhile(earlier -> earlier.getKey() < ticket)
        .map(Map.Entry::getValue)
        .anyMatch(other -> other.start() < range.end() && range.start() < other.end());
  }

  private synchronized void unlock(long ticket) {
    queue.remove(ticket);
    notifyAll();
  }
}
