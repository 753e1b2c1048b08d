package io.mycelium.persistence.h2.server;

import io.mycelium.actors.event.Envelope;
import io.mycelium.api.TaskId;
import io.mycelium.persistence.Done;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.h2.NewEvents;
import io.mycelium.runtime.event.Openness;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Appends the events of all nodes on the server's own connection, since nodes may not insert rows.
 * Rows are added, never changed.
 */
final class EventAppender implements AutoCloseable {
  private static final String INSERT =
      """
      INSERT INTO JOURNAL.EVENTS (PERSISTENCE_ID, SEQUENCE_NR, SERIALIZER, MANIFEST, PREVIOUS,
        DIGEST, ENCODED, TYPE, VERSION, WALL_MS, COUNTER, WRITER, PRINCIPAL, COMMAND, TASK, TRACE)
      VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)""";

  private static final int TURN_LIMIT_SECONDS = 10;

  private final Connection connection;
  private final PreparedStatement insert;
  private final PreparedStatement open;
  private final PreparedStatement close;
  private final Archiver archiver;

  // One transaction inserts at a time, so events are numbered as they are committed.
  private final ReentrantLock turn = new ReentrantLock();

  EventAppender(Connection connection) throws SQLException {
    this.connection = connection;
    connection.setAutoCommit(false);
    archiver = new Archiver(connection);
    insert = connection.prepareStatement(INSERT);
    open = connection.prepareStatement("MERGE INTO JOURNAL.OPEN KEY (PERSISTENCE_ID) VALUES (?)");
    close = connection.prepareStatement("DELETE FROM JOURNAL.OPEN WHERE PERSISTENCE_ID = ?");
  }

  /** Commits all events or none; they are not on disk yet. */
  void append(NewEvents events) throws SQLException {
    insert(events, true);
  }

  /** The same for events of another journal, in which earlier ones may have been removed. */
  void copy(NewEvents events) throws SQLException {
    insert(events, false);
  }

  private void insert(NewEvents events, boolean checked) throws SQLException {
    var _ =
        commit(
            () -> {
              Set<String> entities = new HashSet<>();
              for (NewEvent event : events.events()) {
                if (checked && entities.add(event.row().persistenceId())) {
                  archiver.requireContinuable(event.row());
                }
                bind(event.row(), event.envelope());
                var _ = insert.executeUpdate();
              }
              for (Map.Entry<String, Openness> change : events.changes().entrySet()) {
                change(change.getKey(), change.getValue());
              }
              return Done.DONE;
            });
  }

  /** Commits the replacement of an entity by its stub; it is not on disk yet. */
  boolean archive(Stub stub) throws SQLException {
    return commit(() -> archiver.archive(stub));
  }

  /** Commits the removal of the closed entities whose last events have these indexes. */
  int remove(String[] ids, Long[] lastIndexes) throws SQLException {
    return commit(
        () -> {
          int removed = 0;
          for (int i = 0; i < ids.length; i++) {
            removed += archiver.remove(ids[i], lastIndexes[i]) ? 1 : 0;
          }
          return removed;
        });
  }

  private interface Transaction<T> {
    T run() throws SQLException;
  }

  private <T> T commit(Transaction<T> transaction) throws SQLException {
    takeTurn();
    try {
      T result = transaction.run();
      connection.commit();
      return result;
    } catch (SQLException | RuntimeException | Error e) {
      undo(e);
      throw e;
    } finally {
      turn.unlock();
    }
  }

  /**
   * Rolls back, or the next append would commit the pending rows. The first failure is the one
   * reported.
   */
  private void undo(Throwable cause) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }

  private void takeTurn() throws SQLException {
    try {
      if (!turn.tryLock(TURN_LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new SQLException(
            "other appends have blocked this one for %d s, nothing was stored"
                .formatted(TURN_LIMIT_SECONDS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("the journal server is stopping, nothing was stored", e);
    }
  }

  private void change(String id, Openness openness) throws SQLException {
    if (openness != Openness.UNCHANGED) {
      PreparedStatement statement = openness == Openness.OPENED ? open : close;
      statement.setString(1, id);
      var _ = statement.executeUpdate();
    }
  }

  private void bind(StoredRow row, @Nullable Envelope envelope) throws SQLException {
    insert.setString(1, row.persistenceId());
    insert.setLong(2, row.sequenceNr());
    insert.setInt(3, row.serializer());
    insert.setString(4, row.manifest());
    insert.setBytes(5, row.previous());
    insert.setBytes(6, row.digest());
    insert.setBytes(7, row.bytes());
    if (envelope != null) {
      bindFacts(envelope);
    } else {
      insert.setString(8, row.manifest());
      for (int column = 9; column <= 12; column++) {
        insert.setLong(column, 0);
      }
      for (int column = 13; column <= 16; column++) {
        insert.setNull(column, Types.VARCHAR);
      }
    }
  }

  private void bindFacts(Envelope envelope) throws SQLException {
    TaskId task = envelope.cause().task();
    insert.setString(8, envelope.payload().type());
    insert.setLong(9, envelope.payload().version());
    insert.setLong(10, envelope.time().wallMs());
    insert.setLong(11, envelope.time().counter());
    insert.setLong(12, envelope.writer());
    insert.setString(13, envelope.cause().principal());
    insert.setString(14, envelope.cause().command());
    insert.setString(15, task == null ? null : task.value());
    insert.setString(16, envelope.cause().trace());
  }

  @Override
  public void close() {
    turn.lock();
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException("journal could not be closed: " + e.getMessage(), e);
    } finally {
      turn.unlock();
    }
  }
}
