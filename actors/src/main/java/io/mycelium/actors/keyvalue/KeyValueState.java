package io.mycelium.actors.keyvalue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.actors.event.Added;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link KeyValueActor}.
 *
 * @param revision the number of changes so far
 * @param entries in the order of their keys, with the deleted ones that are not forgotten
 * @param writers the newest incarnation of each node that has written, in the order first seen
 * @param refused the outdated incarnations that were refused, each once, oldest first
 * @param forgotten null until a key is forgotten
 */
@EventType(name = "key-value.state", version = 3, baseVersion = 2)
public record KeyValueState(
    long revision,
    List<KeyValueEntry> entries,
    List<KeyValueWriter> writers,
    List<KeyValueWriter> refused,
    @Added @Nullable ForgottenKeys forgotten)
    implements Folding<KeyValueEvent, KeyValueState> {
  /** Before the first change. */
  public static final KeyValueState EMPTY =
      new KeyValueState(0, List.of(), List.of(), List.of(), null);

  /** The most known writers, and the most refused ones; beyond that the oldest is dropped. */
  static final int MAX_WRITERS = 1024;

  /** The codec of snapshots; version 1 had no writers. */
  public static final EventCodec<KeyValueState> CODEC =
      EventCodec.of(KeyValueState.class)
          .withUpcast("key-value.state", 1, KeyValueState::withoutWriters);

  private static final byte[] NOTHING = {};

  /** Copies the lists. */
  public KeyValueState {
    entries = List.copyOf(entries);
    writers = List.copyOf(writers);
    refused = List.copyOf(refused);
  }

  @Override
  public KeyValueState after(KeyValueEvent event) {
    return switch (event) {
      case KeyValueEvent.Put(var key, var value, long version) ->
          with(new KeyValueEntry(key, value, version, revision + 1, false));
      case KeyValueEvent.Deleted(var key, long version) ->
          with(new KeyValueEntry(key, NOTHING, version, revision + 1, true));
      case KeyValueEvent.Forgotten(var key) -> without(key);
      case KeyValueEvent.WriterSeen(var writer) -> with(writer);
      case KeyValueEvent.StaleRefused(var key, var writer, long known) ->
          new KeyValueState(revision, entries, writers, added(refused, writer), forgotten);
    };
  }

  private KeyValueState with(KeyValueWriter writer) {
    List<KeyValueWriter> others =
        writers.stream().filter(other -> !other.node().equals(writer.node())).toList();
    return new KeyValueState(revision, entries, added(others, writer), refused, forgotten);
  }

  private static List<KeyValueWriter> added(List<KeyValueWriter> before, KeyValueWriter writer) {
    List<KeyValueWriter> all = new ArrayList<>(before);
    all.add(writer);
    return all.size() > MAX_WRITERS ? all.subList(1, all.size()) : all;
  }

  private static ObjectNode withoutWriters(ObjectNode first) {
    first.putArray("writers");
    first.putArray("refused");
    return first;
  }

  private KeyValueState with(KeyValueEntry entry) {
    List<KeyValueEntry> changed = new ArrayList<>(entries);
    int at = indexOf(entry.key());
    if (at >= 0) {
      changed.set(at, entry);
    } else {
      changed.add(-at - 1, entry);
    }
    return new KeyValueState(entry.revision(), changed, writers, refused, forgotten);
  }

  private KeyValueState without(String key) {
    List<KeyValueEntry> fewer = new ArrayList<>(entries);
    KeyValueEntry deleted = fewer.remove(indexOf(key));
    return new KeyValueState(revision, fewer, writers, refused, forgottenOrNone().plus(deleted));
  }

  ForgottenKeys forgottenOrNone() {
    return Objects.requireNonNullElse(forgotten, ForgottenKeys.NONE);
  }

  /** The key that has been deleted for longest. */
  Optional<KeyValueEntry> oldestDeleted() {
    return entries.stream()
        .filter(KeyValueEntry::deleted)
        .min(Comparator.comparingLong(KeyValueEntry::revision));
  }

  /** The number of keys that are not deleted. */
  int liveKeys() {
    return (int) entries.stream().filter(entry -> !entry.deleted()).count();
  }

  /** The index of the key, or {@code -insertionPoint - 1} if it is absent. */
  private int indexOf(String key) {
    int low = 0;
    int high = entries.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = entries.get(middle).key().compareTo(key);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  /** The key's entry, even if it is deleted. */
  Optional<KeyValueEntry> entry(String key) {
    int at = indexOf(key);
    return at < 0 ? Optional.empty() : Optional.of(entries.get(at));
  }

  /** The node's newest incarnation that has written; 0 if none has. */
  long incarnation(NodeId node) {
    return writers.stream()
        .filter(writer -> writer.node().equals(node))
        .mapToLong(KeyValueWriter::incarnation)
        .findFirst()
        .orElse(0);
  }

  /** The total size of all values. */
  long valueBytes() {
    return entries.stream().mapToLong(entry -> entry.value().length).sum();
  }

  /** The entries under the prefix that changed after the revision, oldest change first. */
  List<KeyValueEntry> changedSince(String prefix, long since) {
    return entries.stream()
        .filter(entry -> entry.revision() > since && entry.key().startsWith(prefix))
        .sorted(Comparator.comparingLong(KeyValueEntry::revision))
        .toList();
  }
}
