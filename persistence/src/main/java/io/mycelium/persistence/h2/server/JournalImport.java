package io.mycelium.persistence.h2.server;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import io.mycelium.persistence.h2.NewEvents;
import io.mycelium.runtime.event.Openness;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fills a new journal with the events of another store, and keeps their indexes. This process must
 * serve the journal.
 */
public final class JournalImport implements AutoCloseable {
  private static final int MAX_PENDING = 500;
  private static final long MAX_PENDING_BYTES = 4L << 20;

  private final Connection connection;
  private final EventAppender appender;
  private final Archiver archiver;
  private final List<NewEvent> pending = new ArrayList<>();
  private final Map<String, Openness> changes = new HashMap<>();
  private long pendingBytes;
  private long lastIndex;

  private JournalImport(Connection connection) throws SQLException {
    this.connection = connection;
    this.appender = new EventAppender(connection);
    this.archiver = new Archiver(connection);
  }

  /** An import into the empty journal in the directory. */
  public static JournalImport into(Path directory) {
    try {
      return new JournalImport(JournalFiles.connect(directory));
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  /** Adds an event; their indexes must grow. */
  public void add(StoredRow row, Openness change) {
    if (row.ordering() != lastIndex + 1) {
      continueAfter(row.ordering() - 1);
    } else if (pending.size() == MAX_PENDING || pendingBytes > MAX_PENDING_BYTES) {
      flush();
    }
    pending.add(new NewEvent(row, envelope(row)));
    pendingBytes += row.bytes().length;
    lastIndex = row.ordering();
    if (change != Openness.UNCHANGED) {
      changes.put(row.persistenceId(), change);
    }
  }

  /** Adds a stub, in place of any events of its entity. */
  public void add(Stub stub) {
    flush();
    try {
      archiver.replace(stub);
      connection.commit();
    } catch (SQLException e) {
      throw failed(e);
    }
  }

  /** A damaged event is copied as it is, as evidence. */
  private static @Nullable Envelope envelope(StoredRow row) {
    try {
      return row.isSealed() ? row.envelope() : null;
    } catch (EventFormatException damaged) {
      return null;
    }
  }

  /** Stores what was added, and gives the next event the index after this one. */
  public void continueAfter(long index) {
    flush();
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "ALTER TABLE JOURNAL.EVENTS ALTER COLUMN ORDERING RESTART WITH " + (index + 1));
    } catch (SQLException e) {
      throw failed(e);
    }
    lastIndex = index;
  }

  private void flush() {
    try {
      appender.copy(new NewEvents(pending, changes));
    } catch (SQLException e) {
      throw failed(e);
    }
    pending.clear();
    changes.clear();
    pendingBytes = 0;
  }

  private static IllegalStateException failed(SQLException e) {
    return new IllegalStateException(
        "the copy of the journal can't be written: " + e.getMessage(), e);
  }

  @Override
  public void close() {
    appender.close();
  }
}
