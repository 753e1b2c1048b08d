package io.mycelium.persistence;

import java.util.Optional;

/** A connection to the store of a journal. Its three ports are closed with it. */
public interface JournalStore extends AutoCloseable {
  /** Reads entities and the feed. */
  JournalReader reader();

  /** Writes events. */
  EventStore events();

  /** Reads and writes snapshots. */
  SnapshotStore snapshots();

  /** The records that machines share; none in a store that serves one machine. */
  default Optional<SharedRecords> records() {
    return Optional.empty();
  }

  @Override
  void close();
}
