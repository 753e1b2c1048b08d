package io.mycelium.storage.volume;

import static io.mycelium.storage.volume.VolumeException.FIELDS;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.KeyValueStore.Entry;
import io.mycelium.api.KeyValueStore.WriteResult;
import io.mycelium.api.Registration;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.support.Fields;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Records by name in the component's store. They are hashed over a fixed set of keys, so that their
 * number does not depend on the store's limit of keys.
 */
public final class Records {
  private static final int BUCKETS = 512;

  /** What a bucket keeps free, so that its records can grow. */
  private static final int RESERVE_BYTES = KeyValueStore.MAX_VALUE_BYTES / 2;

  private record Bucket(long version, Map<String, VolumeRecord> records) {}

  private final KeyValueStore store;
  private final String prefix;
  private final Map<String, Bucket> seen = new ConcurrentHashMap<>();

  /** The records below a prefix of keys. */
  public Records(KeyValueStore store, String prefix) {
    this.store = store;
    this.prefix = prefix;
  }

  /** The record as it is stored now. */
  public Optional<VolumeRecord> load(String name) {
    return Optional.ofNullable(read(keyOf(name)).records().get(name));
  }

  /** All records as they are stored now, in the order of their names. */
  public List<VolumeRecord> loadAll() {
    answered(() -> store.list(prefix)).forEach(this::learn);
    return known();
  }

  /** Keeps {@link #known} current. */
  public Registration watch() {
    return store.watch(prefix, this::learn);
  }

  /** The records as they were last read, written or watched; never waits. */
  public List<VolumeRecord> known() {
    return seen.values().stream()
        .flatMap(bucket -> bucket.records().values().stream())
        .sorted(Comparator.comparing(VolumeRecord::name))
        .toList();
  }

  /** One record of {@link #known}. */
  public Optional<VolumeRecord> known(String name) {
    return Optional.ofNullable(seen.get(keyOf(name))).map(bucket -> bucket.records().get(name));
  }

  /** Changes a record; throws if it has been deleted, also if its name was used again. */
  public VolumeRecord update(VolumeRecord record, UnaryOperator<VolumeRecord> change) {
    return change(
            record.name(),
            stored ->
                Optional.of(
                    change.apply(
                        stored
                            .filter(it -> it.id().equals(record.id()))
                            .orElseThrow(() -> VolumeException.noVolume(record.name())))))
        .orElseThrow();
  }

  /**
   * Changes a record, which may be absent before or after. It writes even if nothing changes, so
   * that an earlier write without an answer can't take effect afterwards.
   */
  public Optional<VolumeRecord> change(String name, UnaryOperator<Optional<VolumeRecord>> change) {
    String key = keyOf(name);
    while (true) {
      Bucket before = read(key);
      Map<String, VolumeRecord> records = new TreeMap<>(before.records());
      Optional<VolumeRecord> after = change.apply(Optional.ofNullable(records.remove(name)));
      after.ifPresent(record -> records.put(name, record));
      byte[] value = encode(records);
      if (records.size() > before.records().size() && value.length > RESERVE_BYTES) {
        throw new VolumeException(
            Reason.NO_SPACE,
            "the store has no room for '%s'; delete volumes or snapshots, or choose another name"
                .formatted(name));
      }
      if (answered(() -> store.put(key, value, before.version()))
          instanceof WriteResult.Written(long version)) {
        learn(new Entry(key, value, version, false));
        return after;
      }
    }
  }

  private static byte[] encode(Map<String, VolumeRecord> records) {
    Map<String, Object> json = new TreeMap<>();
    records.forEach((name, record) -> json.put(name, record.json()));
    return Json.bytes(json);
  }

  private Bucket read(String key) {
    answered(() -> store.get(key)).ifPresent(this::learn);
    return seen.getOrDefault(key, new Bucket(0, Map.of()));
  }

  private void learn(Entry entry) {
    Fields json = FIELDS.read(entry.value());
    Map<String, VolumeRecord> records = new TreeMap<>();
    for (Object key : json.values().keySet()) {
      String name = String.valueOf(key);
      records.put(name, VolumeRecord.of(name, json.object(name)));
    }
    seen.merge(
        entry.key(),
        new Bucket(entry.version(), records),
        (known, read) -> known.version() < read.version() ? read : known);
  }

  private String keyOf(String name) {
    return prefix + Math.floorMod(name.hashCode(), BUCKETS);
  }

  /** Turns a silent store into a typed failure. */
  static <T> T answered(Supplier<T> call) {
    try {
      return call.get();
    } catch (UncheckedIOException e) {
      throw new VolumeException(
          Reason.UNAVAILABLE, "the fleet's store did not answer; try again: " + e.getMessage());
    }
  }
}
