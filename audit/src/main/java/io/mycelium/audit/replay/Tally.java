package io.mycelium.audit.replay;

import io.mycelium.api.Version;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Counts the work that the cache and memory limits of one instance cost. */
final class Tally {
  private final Map<Measure, Long> counts = new EnumMap<>(Measure.class);
  private final Set<Version> loaded = new HashSet<>();

  /** The counted quantities. */
  enum Measure {
    /** Bundles that were fetched. */
    DOWNLOADS,
    /** Their whole size, whatever a delta download saved. */
    DOWNLOAD_BYTES,
    /** Bundles that were deleted from the disk. */
    DISK_EVICTIONS,
    /** Slots that were loaded. */
    LOADS,
    /** Loads of a version that the node had loaded before. */
    RELOADS,
    /** Slots that were unloaded to free memory. */
    MEMORY_EVICTIONS,
    /** Uses for which there was no memory. */
    REFUSALS;

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  void add(Measure measure, long amount) {
    counts.merge(measure, amount, Long::sum);
  }

  void download(long bytes) {
    add(Measure.DOWNLOADS, 1);
    add(Measure.DOWNLOAD_BYTES, bytes);
  }

  void load(Version version) {
    add(Measure.LOADS, 1);
    add(Measure.RELOADS, loaded.add(version) ? 0 : 1);
  }

  long of(Measure measure) {
    return counts.getOrDefault(measure, 0L);
  }

  Map<String, Long> shown() {
    Map<String, Long> shown = new LinkedHashMap<>();
    for (Measure measure : Measure.values()) {
      shown.put(measure.text(), of(measure));
    }
    return shown;
  }
}
