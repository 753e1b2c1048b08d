package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages from a store to a watcher. */
public sealed interface KeyValuePush extends WireMessage {
  /**
   * The changes under the prefix, in their order. A watcher whose revision is below {@code since}
   * has missed changes and must watch again.
   *
   * @param since the revision before the first of these changes
   * @param revision the revision up to which the watcher now has all changes
   * @param kept null unless the store has forgotten a deletion after {@code since}
   */
  record Changes(
      String prefix,
      List<KeyValueEntry> entries,
      long since,
      long revision,
      @Nullable KeptKeys kept)
      implements KeyValuePush {
    /** Copies the list. */
    public Changes {
      entries = List.copyOf(entries);
    }
  }

  /** The watch is refused; the reason is human-readable. */
  record NotWatched(String prefix, String reason) implements KeyValuePush {}
}
