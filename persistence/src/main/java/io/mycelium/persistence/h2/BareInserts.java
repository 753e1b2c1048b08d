package io.mycelium.persistence.h2;

import io.mycelium.persistence.Done;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Measures the journal's own cost, for benchmarks: stores rows that belong to no entity, one at a
 * time on the caller's thread, and forces each to disk.
 */
public final class BareInserts implements AutoCloseable {
  // The id of Pekko's serializer for byte arrays.
  private static final int BYTES = 4;

  private final JournalSessions sessions;

  private BareInserts(Path connectionFile) {
    sessions = new JournalSessions(connectionFile, System::nanoTime);
  }

  /** Inserts into the journal whose server wrote this connection file. */
  public static BareInserts open(Path connectionFile) {
    return new BareInserts(connectionFile);
  }

  /** Stores one row; returns when it is on disk. */
  public void insert(String persistenceId, long sequenceNr, byte[] bytes) {
    try {
      sessions.call(
          session -> {
            EventTable.append(
                session,
                List.of(NewEvent.foreign(persistenceId, sequenceNr, BYTES, "", bytes)),
                Map.of());
            return Done.DONE;
          });
    } catch (SQLException e) {
      throw new JournalUnavailableException("a row could not be stored: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    sessions.close();
  }
}
