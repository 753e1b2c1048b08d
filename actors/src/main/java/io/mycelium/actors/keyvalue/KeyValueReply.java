package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.WireMessage;
import java.util.List;

/** The replies of {@link KeyValueActor}. */
public sealed interface KeyValueReply extends WireMessage {
  /** The key's entry, even if it is deleted; empty if the key was never written. */
  record Found(List<KeyValueEntry> entry) implements KeyValueReply {
    /** Copies the list. */
    public Found {
      entry = List.copyOf(entry);
    }
  }

  /** A page of entries; if {@code more} is set, the next page starts after the last key. */
  record Entries(List<KeyValueEntry> entries, boolean more) implements KeyValueReply {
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
