package io.mycelium.storage.replication;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The pages that a primary has written whole without one other copy. It may forget a page, which
 * makes a rebuild keep more than it needs to, but it never names one that was not written.
 */
final class MissedWrites {
  /** The pages of one bit set: 128 MiB of a volume. */
  private static final int REGION_PAGES = 1 << 15;

  /** Limits the bit sets to 4 MiB of heap. */
  private static final int MAX_REGIONS = 1024;

  private final Map<Long, BitSet> regions = new HashMap<>();

  synchronized void add(long offset, long length) {
    for (long page = Math.ceilDiv(offset, Rebuild.PAGE_BYTES);
        (page + 1) * Rebuild.PAGE_BYTES <= offset + length;
        page++) {
      if (regions.size() < MAX_REGIONS || regions.containsKey(page / REGION_PAGES)) {
        regions
            .computeIfAbsent(page / REGION_PAGES, _ -> new BitSet())
            .set((int) (page % REGION_PAGES));
      }
    }
  }

  /** Whether the page at this offset was written. */
  synchronized boolean contains(long offset) {
    long page = offset / Rebuild.PAGE_BYTES;
    BitSet region = regions.get(page / REGION_PAGES);
    return region != null && region.get((int) (page % REGION_PAGES));
  }

  synchronized void clear() {
    regions.clear();
  }
}
