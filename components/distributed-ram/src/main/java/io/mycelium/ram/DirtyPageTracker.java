package io.mycelium.ram;

import io.mycelium.ram.contract.DistributedRam.Tracking;
import java.io.IOException;
import java.util.BitSet;

/** Finds the pages of a region that have changed. */
interface DirtyPageTracker extends AutoCloseable {
  Tracking kind();

  /** Returns at least the pages that have changed since the previous call. */
  BitSet collect() throws IOException;

  /**
   * Whether a later {@link #collect} reports the page if it then differs from a copy with this
   * hash. If not, the copy must be sent again. Any thread may call this.
   */
  boolean covers(int page, long hashOfCopy);

  @Override
  void close();
}
