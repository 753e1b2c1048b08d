package io.mycelium.machine.join;

import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.journal.RecordCopies;
import io.mycelium.persistence.SharedRecords;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored entries of the roster, and the ids of the departed workers whose entries are gone.
 *
 * <p>INVARIANT: a departed worker's id is stored before its entry is replaced or deleted.
 *
 * <p>An entry's key is its name. Cassandra refuses a deleted key for days, so a name that returns
 * gets the first key with more suffixes that the store takes.
 */
final class RosterRecords {
  private static final String SUFFIX = "~";

  /** Among the ids, the record that changes with each departure. */
  private static final String LATEST = "latest";

  private final SharedRecords store;
  private final Records<FleetMember> records;
  private final Map<String, String> keys = new ConcurrentHashMap<>();

  RosterRecords(SharedRecords store) {
    this.store = store;
    this.records = new Records<>(store, RecordCopies.ROSTER, FleetMember.class);
  }

  Collection<Records.Read<FleetMember>> all() {
    Map<String, Records.Read<FleetMember>> all = records.all();
    keys.values().removeIf(key -> !all.containsKey(key));
    all.forEach((key, read) -> note(read.value().name(), key));
    return all.values();
  }

  /** The entry of a name; it may miss one that has a suffix, which {@link #put} then finds. */
  Optional<Records.Read<FleetMember>> get(String name) {
    return records.get(keys.getOrDefault(name, name));
  }

  /** The entry of a name under any key. */
  Optional<FleetMember> find(String name) {
    return get(name)
        .or(() -> all().stream().filter(each -> each.value().name().equals(name)).findFirst())
        .map(Records.Read::value);
  }

  /** Replaces the entry that was read, or null for none; false if it has changed since. */
  boolean put(Records.@Nullable Read<FleetMember> before, FleetMember member) {
    String name = member.name();
    if (before != null) {
      keepId(before.value());
      return records.put(keys.getOrDefault(name, name), before, member);
    }
    for (String key = name; ; key += SUFFIX) {
      boolean written = records.put(key, null, member);
      if (written || records.get(key).isPresent()) {
        note(name, key);
        return written;
      }
    }
  }

  void delete(Records.Read<FleetMember> read) {
    String name = read.value().name();
    keepId(read.value());
    var _ = records.delete(keys.getOrDefault(name, name), read);
  }

  private void note(String name, String key) {
    keys.compute(name, (_, _) -> key.equals(name) ? null : key);
  }

  private void keepId(FleetMember former) {
    if (former.departed()) {
      var _ = store.swap(RecordCopies.DEPARTED, former.id(), "", former.name());
    }
  }

  /** Whether this is the id of a departed worker whose entry is gone. */
  boolean hasId(String id) {
    return !store.get(RecordCopies.DEPARTED, id).isEmpty();
  }

  String latestDeparture() {
    return store.get(RecordCopies.DEPARTED, LATEST);
  }

  /** If this write loses against another, that one tells the readers as well. */
  void announceDeparture(String id) {
    var _ = store.swap(RecordCopies.DEPARTED, LATEST, latestDeparture(), id);
  }
}
