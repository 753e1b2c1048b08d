package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Request;
import io.mycelium.support.Deadline;
import java.time.Duration;

/** Since when a client has had acknowledged writes that no flush has covered. */
final class Unflushed {
  private long written;
  private long flushed;
  private Deadline since = Deadline.after(Duration.ZERO);

  /** The number of writes that have been acknowledged without a flush of their own. */
  synchronized long count() {
    return written;
  }

  /** Notes a request that has succeeded, and the count when it began. */
  synchronized void acknowledged(Request request, long before) {
    if (request.type() == Nbd.FLUSH) {
      flushed = Math.max(flushed, before);
      // Writes that it has not covered were acknowledged while it ran.
      since = Deadline.after(Duration.ZERO);
    } else if (request.type() != Nbd.READ && (request.flags() & Nbd.FUA) == 0) {
      since = written == flushed ? Deadline.after(Duration.ZERO) : since;
      written++;
    }
  }

  synchronized boolean isOlderThan(Duration time) {
    return written > flushed && since.elapsed().compareTo(time) >= 0;
  }
}
