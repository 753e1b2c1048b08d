package io.mycelium.actors.keyvalue;

import io.mycelium.runtime.event.EventType;
import java.util.Arrays;

/** The events of {@link KeyValueActor}. */
public sealed interface KeyValueEvent {
  /** A key has a value under this version. */
  @EventType(name = "key-value.put")
  record Put(String key, byte[] value, long version) implements KeyValueEvent {
    @Override
    public boolean equals(Object other) {
      return other instanceof Put that
          && key.equals(that.key)
          && Arrays.equals(value, that.value)
          && version == that.version;
    }

    @Override
    public int hashCode() {
      return key.hashCode() * 31 + Long.hashCode(version);
    }
  }

  /** A key was deleted under this version. */
  @EventType(name = "key-value.deleted")
  record Deleted(String key, long version) implements KeyValueEvent {}

  /** A deleted key has made room for a new one, and now counts as never written. */
  @EventType(name = "key-value.forgotten")
  record Forgotten(String key) implements KeyValueEvent {}

  /** A node has written under a new incarnation; its older ones are refused from now on. */
  @EventType(name = "key-value.writer-seen")
  record WriterSeen(KeyValueWriter writer) implements KeyValueEvent {}

  /**
   * A write from an outdated incarnation of a node was refused.
   *
   * @param key the key, which was not changed
   * @param writer the refused writer
   * @param known the newest incarnation of that node that has written here
   */
  @EventType(name = "key-value.stale-refused")
  record StaleRefused(String key, KeyValueWriter writer, long known) implements KeyValueEvent {}
}
