package io.mycelium.persistence.sql;

import io.mycelium.persistence.Done;
import io.mycelium.persistence.EventRemoval;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.persistence.SnapshotStore;
import io.mycelium.persistence.Stub;
import io.mycelium.runtime.event.Openness;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** The client of a journal in an SQL database. It connects on first use. */
public abstract class SqlStore implements JournalStore, EventStore, SnapshotStore {
  private final SqlReader reader;
  private final JournalWriter writer;
  private final JournalSessions sessions;
  private final JournalSessions administrator;

  /**
   * A client that closes the pools with itself.
   *
   * @param administrator may archive and remove events
   */
  protected SqlStore(
      JournalSettings settings, JournalSessions sessions, JournalSessions administrator) {
    this.reader = new SqlReader(sessions);
    this.writer = new JournalWriter(settings, sessions);
    this.sessions = sessions;
    this.administrator = administrator;
  }

  @Override
  public JournalReader reader() {
    return reader;
  }

  @Override
  public EventStore events() {
    return this;
  }

  @Override
  public EventRemoval removal() {
    return new SqlRemoval(administrator, this);
  }

  @Override
  public SnapshotStore snapshots() {
    return this;
  }

  @Override
  public SharedRecords records() {
    return new RecordTable(sessions);
  }

  @Override
  public CompletableFuture<Done> append(List<NewEvent> events, Openness change) {
    String id = events.getFirst().row().persistenceId();
    return writer.append(events, change == Openness.UNCHANGED ? Map.of() : Map.of(id, change));
  }

  @Override
  public long highest(String persistenceId) {
    return sessions.call(
        "recover " + persistenceId,
        session -> {
          long highest = EventTable.highest(session, persistenceId);
          // A write that failed may be committed but not forced; nobody acts on it before.
          // A new entity has stored nothing, so there is nothing to force either.
          if (highest > 0) {
            sessions.dialect().force(session);
          }
          return highest;
        });
  }

  @Override
  public boolean archive(Stub stub) {
    return administrator.call(
        "archive " + stub.persistenceId(), session -> StubTable.archive(session, stub));
  }

  @Override
  public void save(Snapshot snapshot) {
    sessions.call(
        "save a snapshot of " + snapshot.metadata().persistenceId(),
        session -> {
          SnapshotTable.save(session, snapshot);
          return Done.DONE;
        });
  }

  @Override
  public Optional<Snapshot> latest(String persistenceId, SnapshotSelectionCriteria criteria) {
    return sessions.call(
        "load the snapshot of " + persistenceId,
        session -> SnapshotTable.latest(session, persistenceId, criteria));
  }

  @Override
  public void delete(String persistenceId, SnapshotSelectionCriteria criteria) {
    sessions.call(
        "delete snapshots of " + persistenceId,
        session -> {
          SnapshotTable.delete(session, persistenceId, criteria);
          return Done.DONE;
        });
  }

  @Override
  public void close() {
    writer.close();
    sessions.close();
    administrator.close();
  }
}
