package io.mycelium.vm;

import io.mycelium.api.KeyValueStore;
import io.mycelium.api.KeyValueStore.Entry;
import io.mycelium.api.KeyValueStore.WriteResult;
import io.mycelium.support.Deadline;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The component's key-value store, with a local copy that a watch keeps current. */
final class MachineStore {
  private static final String MACHINES = "machine/";
  private static final Duration RETRY = Duration.ofMillis(200);

  private final KeyValueStore store;
  private final Map<String, Entry> copy = new HashMap<>();
  private long changes;

  MachineStore(KeyValueStore store) {
    this.store = store;
  }

  synchronized void learn(Entry entry) {
    Entry known = copy.get(entry.key());
    if (known == null || known.version() < entry.version()) {
      copy.put(entry.key(), entry);
      changes++;
      notifyAll();
    }
  }

  /** Drops an entry whose key the store has forgotten, unless a later one has arrived. */
  private synchronized void forget(Entry entry) {
    if (copy.remove(entry.key(), entry)) {
      changes++;
      notifyAll();
    }
  }

  /** The number of changes so far; read it before the values, and then wait with it. */
  synchronized long changes() {
    return changes;
  }

  synchronized void awaitChange(long seen, Duration atMost) throws InterruptedException {
    if (changes == seen) {
      TimeUnit.NANOSECONDS.timedWait(this, atMost.toNanos());
    }
  }

  private synchronized Entry known(String key) {
    return copy.getOrDefault(key, new Entry(key, new byte[0], 0, true));
  }

  /** The value in the local copy; never waits. */
  Optional<byte[]> value(String key) {
    return Optional.of(known(key)).filter(entry -> !entry.deleted()).map(Entry::value);
  }

  /** Applies a change to the stored value, repeating it after a conflict; returns the new value. */
  Optional<byte[]> change(String key, UnaryOperator<Optional<byte[]>> change) {
    for (boolean isFresh = false; ; isFresh = true) {
      if (isFresh) {
        Entry remembered = known(key);
        store.get(key).ifPresentOrElse(this::learn, () -> forget(remembered));
      }
      Entry before = known(key);
      Optional<byte[]> old = Optional.of(before.value()).filter(_ -> !before.deleted());
      Optional<byte[]> next = change.apply(old);
      if (Arrays.equals(old.orElse(null), next.orElse(null))) {
        if (isFresh) {
          return old;
        }
        continue;
      }
      WriteResult result =
          next.isPresent()
              ? store.put(key, next.get(), before.version())
              : store.delete(key, before.version());
      if (result instanceof WriteResult.Written(long version)) {
        learn(new Entry(key, next.orElse(new byte[0]), version, next.isEmpty()));
        return next;
      }
    }
  }

  /** The record in the local copy; never waits. */
  Optional<MachineRecord> cached(String name) {
    return value(MACHINES + name).map(MachineRecord::of);
  }

  /** The record as it is stored now. */
  Optional<MachineRecord> load(String name) {
    store.get(MACHINES + name).ifPresent(this::learn);
    return cached(name);
  }

  /** Changes a record, which may be absent before or after. */
  Optional<MachineRecord> replace(String name, UnaryOperator<Optional<MachineRecord>> change) {
    return change(
            MACHINES + name,
            stored -> {
              Optional<MachineRecord> before = stored.map(MachineRecord::of);
              Optional<MachineRecord> after = change.apply(before);
              return after.equals(before) ? stored : after.map(MachineRecord::bytes);
            })
        .map(MachineRecord::of);
  }

  /** Changes a record if this guest still owns it; returns the record either way. */
  Optional<MachineRecord> update(String name, String owner, UnaryOperator<MachineRecord> change) {
    return replace(name, stored -> stored.map(it -> it.isOwnedBy(owner) ? change.apply(it) : it));
  }

  /** The same, repeated until the store answers; the change must be safe to repeat. */
  Optional<MachineRecord> settle(String name, String owner, UnaryOperator<MachineRecord> change)
      throws InterruptedException {
    while (true) {
      try {
        return update(name, owner, change);
      } catch (UncheckedIOException e) {
        Deadline.pause(RETRY);
      }
    }
  }

  /** Deletes a record if this guest still owns it. */
  void delete(String name, String owner) {
    var _ = replace(name, stored -> stored.filter(it -> !it.isOwnedBy(owner)));
  }
}
