package io.mycelium.distribution.cache;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Reference counts of disk extents, so that storage that bundles share is counted once. */
final class ExtentCounts {
  /** For each place, the reference count that holds from each position up to the next. */
  private final Map<Object, NavigableMap<Long, Integer>> places = new HashMap<>();

  ExtentCounts() {
    this(List.of());
  }

  /** Starts with extents that are held by a bundle which is not counted here. */
  ExtentCounts(List<Extent> held) {
    held.forEach(extent -> change(extent, 1));
  }

  /** Adds a bundle; returns the bytes that it does not share with those already counted. */
  long add(long contentBytes, List<Extent> extents) {
    return contentBytes - extents.stream().mapToLong(extent -> change(extent, 1)).sum();
  }

  /** Removes a bundle; returns the bytes that become free. */
  long remove(long contentBytes, List<Extent> extents) {
    return contentBytes - extents.stream().mapToLong(extent -> change(extent, -1)).sum();
  }

  long add(StoredBundle bundle) {
    return add(bundle.holding().contentBytes(), bundle.extents());
  }

  long remove(StoredBundle bundle) {
    return remove(bundle.holding().contentBytes(), bundle.extents());
  }

  /** Changes an extent's reference count by one; returns the bytes that other bundles share. */
  private long change(Extent extent, int by) {
    NavigableMap<Long, Integer> counts =
        places.computeIfAbsent(extent.place(), none -> new TreeMap<>());
    cut(counts, extent.from());
    cut(counts, extent.end());
    long common = 0;
    long at = extent.from();
    while (at < extent.end()) {
      int now = counts.merge(at, by, Integer::sum);
      long next = Objects.requireNonNull(counts.higherKey(at));
      common += Math.min(now, now - by) > 0 ? next - at : 0;
      at = next;
    }
    return common;
  }

  private static void cut(NavigableMap<Long, Integer> counts, long position) {
    Map.Entry<Long, Integer> before = counts.floorEntry(position);
    counts.putIfAbsent(position, before == null ? 0 : before.getValue());
  }
}
