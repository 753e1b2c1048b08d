package io.mycelium.persistence;

import io.mycelium.actors.event.StoredSnapshot;
import java.util.List;

/**
 * Removes events that have a copy in a sealed file. Each method blocks, is safe to repeat, and
 * throws {@link JournalUnavailableException} if the store does not answer.
 */
public interface EventRemoval {
  /** The last event of an entity. */
  record Last(String persistenceId, long sequenceNr, long ordering) {
    /** The place of a row. */
    public static Last of(StoredRow row) {
      return new Last(row.persistenceId(), row.sequenceNr(), row.ordering());
    }
  }

  /** Announces that events up to this index may be removed from now on. */
  void begin(long throughIndex);

  /**
   * Removes entities with all their events and snapshots, so that their ids are unused again. An
   * entity stays if it is open or has a later event. A writer that still holds the state of a
   * removed entity fails with {@link SecondWriterException}.
   *
   * @return the number of the removed entities
   */
  int remove(List<Last> entities);

  /**
   * Stores an entity's base, and then removes the events between its first one and the base's.
   *
   * @param from the lowest sequence number above 1 that may still be stored
   */
  void trim(StoredSnapshot base, long from);

  /** Frees the room that the feed takes for the removed events up to this index. */
  void finish(long throughIndex);
}
