package io.mycelium.node.api.view;

import io.mycelium.audit.saved.SavedInput;
import io.mycelium.audit.saved.SavedOutput;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The values that one entity had, each from a time on. Never empty; not thread-safe. */
final class Track<V> {
  private final List<V> values = new ArrayList<>(4);
  private long[] timesMs = new long[4];

  Track(long timeMs, V first) {
    add(timeMs, first);
  }

  /** Times never decrease. Of several values in one millisecond, only the last can be asked for. */
  void add(long timeMs, V value) {
    int size = values.size();
    if (size > 0 && timeMs <= timesMs[size - 1]) {
      values.set(size - 1, value);
      return;
    }
    if (size == timesMs.length) {
      timesMs = Arrays.copyOf(timesMs, 2 * size);
    }
    timesMs[size] = timeMs;
    values.add(value);
  }

  V last() {
    return values.getLast();
  }

  long lastChangeMs() {
    return timesMs[values.size() - 1];
  }

  /** The value at a time; null before the first. */
  @Nullable V at(long timeMs) {
    int index = indexAt(timeMs);
    return index < 0 ? null : values.get(index);
  }

  /** Drops the values that had been replaced by this time. */
  void dropBefore(long timeMs) {
    int index = indexAt(timeMs);
    if (index > 0) {
      timesMs = Arrays.copyOfRange(timesMs, index, values.size());
      values.subList(0, index).clear();
    }
  }

  /** Adds each change to its bucket; the buckets divide a period evenly. */
  void countChanges(long fromMs, long toMs, int[] buckets) {
    for (int i = 0; i < values.size(); i++) {
      if (timesMs[i] >= fromMs && timesMs[i] <= toMs) {
        buckets[(int) ((timesMs[i] - fromMs) * buckets.length / (toMs - fromMs + 1))]++;
      }
    }
  }

  private int indexAt(long timeMs) {
    int found = Arrays.binarySearch(timesMs, 0, values.size(), timeMs);
    return found >= 0 ? found : -found - 2;
  }

  void write(SavedOutput out, Consumer<V> writer) {
    out.number(values.size());
    for (int i = 0; i < values.size(); i++) {
      out.number(timesMs[i] - (i == 0 ? 0 : timesMs[i - 1]));
      writer.accept(values.get(i));
    }
  }

  static <V> Track<V> read(SavedInput in, Supplier<V> reader) {
    int size = in.count();
    long timeMs = in.number();
    Track<V> track = new Track<>(timeMs, reader.get());
    for (int i = 1; i < size; i++) {
      timeMs += in.number();
      track.add(timeMs, reader.get());
    }
    return track;
  }
}
