package io.mycelium.persistence;

/** A connection to the store of a journal. Its three ports are closed with it. */
public interface JournalStore extends AutoCloseable {
  /** Reads entities and the feed. */
  JournalReader reader();

  /** Writes events. */
  EventStore events();

  /** Reads and writes snapshots. */
  SnapshotStore snapshots();

  @Override
  void close();
}
