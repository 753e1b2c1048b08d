package io.mycelium.persistence;

import java.util.Optional;

/** A connection to the store of a journal. Its ports are closed with it. */
public interface JournalStore extends AutoCloseable {
  /** Reads entities and the feed. */
  JournalReader reader();

  /** Writes events. */
  EventStore events();

  /** Present if writers reserve their indexes first, and compete for that. */
  default Optional<FeedReservations> reservations() {
    return Optional.empty();
  }

  /** Removes sealed events. */
  EventRemoval removal();

  /** Reads and writes snapshots. */
  SnapshotStore snapshots();

  /** The records that the fleet keeps outside of its events. */
  SharedRecords records();

  /** The guard of a store that can lose its newest events and keep the older ones. */
  default Optional<RollbackGuard> guard() {
    return Optional.empty();
  }

  @Override
  void close();
}
