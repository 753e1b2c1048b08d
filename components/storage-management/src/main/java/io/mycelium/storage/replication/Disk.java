package io.mycelium.storage.replication;

import io.mycelium.storage.replication.Nbd.Reply;
import io.mycelium.storage.replication.Nbd.Request;
import java.io.IOException;

/** A copy that answers requests. */
@FunctionalInterface
interface Disk {
  Reply execute(Request request) throws InterruptedException;

  /** Whether it knows the requests and flags that are only used between copies. */
  default boolean hasChecksums() {
    return false;
  }

  /** Returns when it has tried to take its missing checksums from its data. */
  default void complete() throws InterruptedException {}

  /** Whether a page that has passed its check is known to be as it was written. */
  default boolean isProven(long offset) throws IOException {
    return false;
  }

  /** Reads, and checks if it can. */
  default Reply readChecked(long offset, long length) throws InterruptedException {
    return execute(Request.of(Nbd.READ, hasChecksums() ? Nbd.CHECKED : 0, offset, length));
  }

  /** The copy on another node. */
  record Remote(Link link, boolean hasChecksums) implements Disk {
    @Override
    public Reply execute(Request request) {
      return link.execute(request);
    }
  }
}
