package io.mycelium.node.context;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.Registration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** A store in memory whose watch tells only the present entries. */
public final class MemoryStore implements KeyValueStore {
  private final Map<String, Entry> entries = new ConcurrentSkipListMap<>();
  private Consumer<Entry> onPut = _ -> {};

  /** Tells each further write to this listener. */
  public void onPut(Consumer<Entry> listener) {
    onPut = listener;
  }

  @Override
  public Optional<Entry> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  @Override
  public List<Entry> list(String prefix) {
    return entries.values().stream()
        .filter(entry -> !entry.deleted() && entry.key().startsWith(prefix))
        .toList();
  }

  @Override
  public WriteResult put(String key, byte[] value, long expectedVersion) {
    long version = get(key).map(Entry::version).orElse(0L);
    if (version != expectedVersion) {
      return new WriteResult.Conflict(version);
    }
    Entry entry = new Entry(key, value, version + 1, false);
    entries.put(key, entry);
    onPut.accept(entry);
    return new WriteResult.Written(version + 1);
  }

  @Override
  public WriteResult delete(String key, long expectedVersion) {
    long version = get(key).map(Entry::version).orElse(0L);
    if (version != expectedVersion) {
      return new WriteResult.Conflict(version);
    }
    entries.put(key, new Entry(key, new byte[0], version + 1, true));
    return new WriteResult.Written(version + 1);
  }

  @Override
  public Registration watch(String prefix, Consumer<Entry> listener) {
    entries.values().forEach(listener);
    return () -> {};
  }
}
