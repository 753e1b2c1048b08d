package io.mycelium.persistence;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.StoredSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/**
 * The <em>base</em> of an entity is its state after events that were removed. It is a snapshot
 * under an id of its own, so that the entity never deletes it. The entity's first event and the
 * base's last one stay in the store.
 */
public final class BaseSnapshots {
  private static final String PREFIX = "Base|";

  private BaseSnapshots() {}

  /** The id under which the base of an entity is stored. */
  public static String idOf(String persistenceId) {
    return PREFIX + persistenceId;
  }

  /** Stores a base, and then deletes the earlier ones. */
  public static void save(SnapshotStore snapshots, StoredSnapshot base) {
    String id = idOf(base.persistenceId());
    snapshots.save(
        new SnapshotStore.Snapshot(
            SnapshotMetadata.apply(id, base.sequenceNr(), base.time().wallMs()),
            AuditSerializer.ID,
            new AuditSerializer().manifest(base),
            base.encoded()));
    snapshots.delete(id, SnapshotSelectionCriteria.create(base.sequenceNr() - 1, Long.MAX_VALUE));
  }

  /** Decodes a stored base. */
  public static StoredSnapshot read(SnapshotStore.Snapshot stored) {
    return StoredSnapshot.decode(stored.bytes());
  }
}
