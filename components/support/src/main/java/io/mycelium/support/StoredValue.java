package io.mycelium.support;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.KeyValueStore.Entry;
import io.mycelium.api.KeyValueStore.WriteResult;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One key of the component's store, changed by compare-and-set. */
public record StoredValue(KeyValueStore store, String key) {
  /**
   * Reads, changes and writes the value, and starts again after a conflict.
   *
   * @param change gets no bytes for an absent key; if it returns its argument, nothing is written
   * @return the new value; empty if every attempt met a conflict
   */
  @SuppressWarnings("ReferenceEquality") // A copy with equal bytes is written.
  public Optional<byte[]> update(int attempts, UnaryOperator<byte[]> change) {
    for (int i = 0; i < attempts; i++) {
      Optional<Entry> entry = store.get(key);
      byte[] before = entry.map(Entry::value).orElse(new byte[0]);
      byte[] after = change.apply(before);
      long version = entry.map(Entry::version).orElse(0L);
      if (after == before || store.put(key, after, version) instanceof WriteResult.Written) {
        return Optional.of(after);
      }
    }
    return Optional.empty();
  }
}
