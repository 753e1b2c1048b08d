package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of {@link KeyValueActor}. */
public sealed interface KeyValueReply extends WireMessage {
  /** The key's entry, even if it is deleted; empty if the key was never written. */
  record Found(List<KeyValueEntry> entry) implements KeyValueReply {
    /** Copies the list. */
    public Found {
      entry = List.copyOf(entry);
    }
  }

  /** The size of a whole store; deleted keys do not count. */
  record Usage(int keys, long valueBytes) {}

  /**
   * A page of entries.
   *
   * @param more whether the next page starts after the last key
   * @param usage only with an empty page
   */
  record Entries(List<KeyValueEntry> entries, boolean more, @Nullable Usage usage)
      implements KeyValueReply {
    /** A page without the usage. */
    public Entries(List<KeyValueEntry> entries, boolean more) {
      this(entries, more, null);
    }

    /** Copies the list. */
    public Entries {
      entries = List.copyOf(entries);
    }
  }

  /** The write is persisted under this version. */
  record Written(long version) implements KeyValueReply {}

  /** The key is at another version; nothing has changed. */
  record Conflict(long actualVersion) implements KeyValueReply {}

  /** The writer's node has since restarted as this incarnation; nothing has changed. */
  record Stale(long incarnation) implements KeyValueReply {}

  /** The request exceeds a limit; nothing has changed. */
  record Refused(String reason) implements KeyValueReply {}
}
