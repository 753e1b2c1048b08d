package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mycelium.ram.contract.DistributedRam.Tracking;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;

/** Finds changed pages by hashing all of them. The first sweep reports every page. */
final class HashSweep implements DirtyPageTracker {
  private final MemorySegment region;
  private final PageHash hash;
  private final Arena arena;
  private final MemorySegment hashes;

  /** Takes ownership of the arena. */
  HashSweep(MemorySegment region, PageHash hash, Arena arena) {
    this.region = region;
    this.hash = hash;
    this.arena = arena;
    hashes = arena.allocate(JAVA_LONG, Pages.count(region));
  }

  @Override
  public Tracking kind() {
    return Tracking.HASH_SWEEP;
  }

  @Override
  public BitSet collect() {
    int pages = Pages.count(region);
    BitSet changed = new BitSet(pages);
    byte[] content = new byte[PAGE_BYTES];
    for (int page = 0; page < pages; page++) {
      Pages.read(region, page, content);
      long now = hash.of(content);
      if (now != hashes.getAtIndex(JAVA_LONG, page)) {
        hashes.setAtIndex(JAVA_LONG, page, now);
        changed.set(page);
      }
    }
    return changed;
  }

  // A page that changed between the sweep and the copy may change back, which no sweep would see.
  @Override
  public boolean covers(int page, long hashOfCopy) {
    return hashes.getAtIndex(JAVA_LONG, page) == hashOfCopy;
  }

  @Override
  public void close() {
    arena.close();
  }
}
