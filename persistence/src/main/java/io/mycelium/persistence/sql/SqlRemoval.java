package io.mycelium.persistence.sql;

import io.mycelium.actors.event.StoredSnapshot;
import io.mycelium.persistence.BaseSnapshots;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.SnapshotStore;
import java.sql.PreparedStatement;
import java.util.List;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** Removes events, in sessions that have the right to. */
record SqlRemoval(JournalSessions administrator, SnapshotStore snapshots) implements EventRemoval {
  /** About this many events go in one transaction, for which appends may have to wait. */
  private static final int EVENTS_AT_ONCE = 2_000;

  @Override
  public void begin(long throughIndex) {}

  @Override
  public int remove(List<Last> entities) {
    int removed = 0;
    int from = 0;
    long events = 0;
    for (int to = 1; to <= entities.size(); to++) {
      events += entities.get(to - 1).sequenceNr();
      if (events >= EVENTS_AT_ONCE || to == entities.size()) {
        removed += removeTogether(entities.subList(from, to));
        from = to;
        events = 0;
      }
    }
    return removed;
  }

  private int removeTogether(List<Last> entities) {
    return administrator.call(
        "remove sealed events",
        session ->
            session.first(
                Integer.class,
                0,
                "SELECT JOURNAL.REMOVE(?, ?)",
                entities.stream().map(Last::persistenceId).toArray(String[]::new),
                entities.stream().map(Last::ordering).toArray(Long[]::new)));
  }

  @Override
  public void trim(StoredSnapshot base, long from) {
    // Saving deletes first, and an earlier run may have removed the events that the base replaces.
    // Another process may encode the same state as other bytes.
    boolean isStored =
        snapshots
            .latest(BaseSnapshots.idOf(base.persistenceId()), SnapshotSelectionCriteria.latest())
            .filter(stored -> stored.metadata().sequenceNr() >= base.sequenceNr())
            .isPresent();
    if (!isStored) {
      BaseSnapshots.save(snapshots, base);
    }
    for (long next = Math.max(2, from); next < base.sequenceNr(); next += EVENTS_AT_ONCE) {
      delete(base.persistenceId(), next, Math.min(next + EVENTS_AT_ONCE, base.sequenceNr()) - 1);
    }
  }

  private void delete(String id, long from, long to) {
    var _ =
        administrator.call(
            "remove sealed events of " + id,
            session -> {
              PreparedStatement delete =
                  session.prepared(
                      "DELETE FROM JOURNAL.EVENTS"
                          + " WHERE PERSISTENCE_ID = ? AND SEQUENCE_NR BETWEEN ? AND ?");
              delete.setString(1, id);
              delete.setLong(2, from);
              delete.setLong(3, to);
              int deleted = delete.executeUpdate();
              administrator.dialect().force(session);
              return deleted;
            });
  }

  /** The database reuses the room by itself. */
  @Override
  public void finish(long throughIndex) {}
}
