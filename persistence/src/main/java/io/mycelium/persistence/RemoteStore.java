package io.mycelium.persistence;

import io.mycelium.runtime.event.Openness;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A store outside of the fleet, out of which and into which a journal is copied. */
public interface RemoteStore extends JournalStore {
  /** The last index given out, even to an event that is archived. */
  long head();

  /**
   * Passes each event of the feed, up to its current end, to the action, together with an effect
   * that leaves its entity open or closed as of that end. Others may write meanwhile.
   *
   * @return the last index that was given out at the start
   */
  long export(BiConsumer<StoredRow, Openness> action);

  /**
   * Copies the events, stubs and snapshots of a stopped fleet into this store, which no fleet uses
   * yet. Indexes are kept, and a second run copies what is missing.
   *
   * @param lastIndex the last index that the source has given out; new events follow it
   */
  void importFrom(JournalStore source, long lastIndex, Consumer<String> progress);
}
