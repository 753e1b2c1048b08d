package io.mycelium.persistence;

import java.util.Optional;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/**
 * Keeps snapshots. A store may lose them, since events can replace them. The methods block, and
 * throw {@link JournalUnavailableException} if the store does not answer.
 */
public interface SnapshotStore {
  /** A serialized snapshot. */
  record Snapshot(SnapshotMetadata metadata, int serializer, String manifest, byte[] bytes) {}

  /** Stores a snapshot, in place of one with the same sequence number. */
  void save(Snapshot snapshot);

  /** The matching snapshot with the highest sequence number. */
  Optional<Snapshot> latest(String persistenceId, SnapshotSelectionCriteria criteria);

  /** Deletes the matching snapshots. */
  void delete(String persistenceId, SnapshotSelectionCriteria criteria);
}
