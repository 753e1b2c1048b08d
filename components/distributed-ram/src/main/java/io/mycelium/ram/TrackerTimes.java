package io.mycelium.ram;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mycelium.ram.contract.DistributedRam.Tracking;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/** The operation {@code measure}: both trackers, beside a plain read of the same memory. */
final class TrackerTimes {
  private static final int PAGES = 32_768;
  private static final int CHANGED_EVERY = 32;
  private static final int ROUNDS = 31;

  private interface Search {
    long run() throws IOException;
  }

  private TrackerTimes() {}

  static Map<String, Object> measure(Host host, Trackers trackers) throws IOException {
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("bytes", Pages.bytes(PAGES));
    result.put("changedPages", PAGES / CHANGED_EVERY);
    Path file = trackers.temporaryFile(Pages.bytes(PAGES));
    try (Arena arena = host.arena()) {
      ReplicaFiles.requireSpace(file, Pages.bytes(PAGES));
      MemorySegment region = Pages.mapWritable(file, Pages.bytes(PAGES), arena).fill((byte) 1);
      result.put("readMs", medianMs(host, region, () -> sum(region)));
      try (DirtyPageTracker sweep = trackers.sweep(region)) {
        result.put("hashSweepMs", medianMs(host, region, () -> sweep.collect().length()));
      }
      try (DirtyPageTracker best = trackers.best(file, region, ProcessHandle.current().pid())) {
        if (best.kind() == Tracking.PAGEMAP_SCAN) {
          result.put("pagemapScanMs", medianMs(host, region, () -> best.collect().length()));
        }
      }
    } finally {
      Files.delete(file);
    }
    return result;
  }

  private static double medianMs(Host host, MemorySegment region, Search search)
      throws IOException {
    long[] nanos = new long[ROUNDS];
    long found = 0;
    for (int round = 0; round < ROUNDS; round++) {
      for (int page = 0; page < PAGES; page += CHANGED_EVERY) {
        // Storing the last result keeps the compiler from dropping the search.
        region.set(JAVA_LONG, Pages.bytes(page), found + round);
      }
      long start = host.now();
      found = search.run();
      nanos[round] = host.now() - start;
    }
    Arrays.sort(nanos);
    return Math.round(nanos[ROUNDS / 2] / 1e3) / 1e3;
  }

  /** Reads one word of each cache line, which costs the memory traffic and little else. */
  private static long sum(MemorySegment region) {
    long sum = 0;
    for (int word = 0; word < Pages.bytes(PAGES) / Long.BYTES; word += 8) {
      sum += region.getAtIndex(JAVA_LONG, word);
    }
    return sum;
  }
}
