package io.mycelium.persistence.h2;

import io.mycelium.persistence.Done;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.sql.JournalSessions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Measures the journal's own cost, for benchmarks: stores rows that belong to no entity, one at a
 * time on the caller's thread, and forces each to disk.
 */
public final class BareInserts implements AutoCloseable {
  // The id of Pekko's serializer for byte arrays.
  private static final int BYTES = 4;

  private final H2Dialect dialect;
  private final JournalSessions sessions;

  private BareInserts(Path connectionFile) {
    dialect = H2Dialect.ofNode(connectionFile);
    sessions = new JournalSessions(dialect, System::nanoTime);
  }

  /** Inserts into the journal whose server wrote this connection file. */
  public static BareInserts open(Path connectionFile) {
    return new BareInserts(connectionFile);
  }

  /** Stores one row; returns when it is on disk. */
  public void insert(String persistenceId, long sequenceNr, byte[] bytes) {
    NewEvent event = NewEvent.foreign(persistenceId, sequenceNr, BYTES, "", bytes);
    var _ =
        sessions.call(
            "store a row",
            session -> {
              dialect.append(session, List.of(event), Map.of());
              return Done.DONE;
            });
  }

  @Override
  public void close() {
    sessions.close();
  }
}
