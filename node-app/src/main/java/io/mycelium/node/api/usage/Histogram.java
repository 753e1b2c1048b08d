package io.mycelium.node.api.usage;

import io.mycelium.fleet.routes.UsageApi.UsageSpread;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts the values of one figure: exactly while few differ, and then rounded. Not thread-safe. */
final class Histogram {
  static final int MAX_EXACT = 1_000;

  /** Rounding to this many leading bits changes a value by less than 1 %. */
  private static final int KEPT_BITS = 7;

  private NavigableMap<Long, Integer> counts = new TreeMap<>();
  private boolean rounds;
  private int items;
  private int sampled;
  private long max;

  /** Counts a value, unless it is unknown. */
  void add(@Nullable Long value, boolean isSampled) {
    if (value == null) {
      return;
    }
    items++;
    sampled += isSampled ? 1 : 0;
    max = Math.max(max, value);
    counts.merge(rounds ? rounded(value) : value, 1, Integer::sum);
    if (!rounds && counts.size() > MAX_EXACT) {
      rounds = true;
      Map<Long, Integer> exact = counts;
      counts = new TreeMap<>();
      exact.forEach((each, count) -> counts.merge(rounded(each), count, Integer::sum));
    }
  }

  /** The middle of the values that have the same leading bits. */
  private static long rounded(long value) {
    long step = Math.max(1, Long.highestOneBit(value) >> (KEPT_BITS - 1));
    return (value & -step) + step / 2;
  }

  /** Null without a value. */
  @Nullable UsageSpread spread() {
    if (items == 0) {
      return null;
    }
    long low = at((items - 1) / 2);
    long median = Math.min(max, low + (at(items / 2) - low) / 2);
    return new UsageSpread(median, max, items, sampled, rounds);
  }

  private long at(int rank) {
    int below = 0;
    for (Map.Entry<Long, Integer> each : counts.entrySet()) {
      below += each.getValue();
      if (below > rank) {
        return each.getKey();
      }
    }
    return max;
  }
}
