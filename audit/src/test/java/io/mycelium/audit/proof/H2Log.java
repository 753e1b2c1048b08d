package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.h2.JournalEndpoint;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** A real H2 journal, with the administrator's access to its tables. */
public final class H2Log implements Tampering, AutoCloseable {
  private final Path directory;
  private final JournalServer server;
  private final JournalStore store;

  /** Serves the journal in a directory. */
  public H2Log(Path directory) {
    this.directory = directory;
    this.server = JournalServer.start(directory, 0);
    this.store = JournalStores.open(server.connectionFile());
  }

  /** The served store. */
  public JournalStore store() {
    return store;
  }

  @Override
  public void delete(StoredRow row) {
    execute("DELETE FROM JOURNAL.EVENTS WHERE ORDERING = ?", row.ordering());
  }

  @Override
  public void overwrite(StoredRow row) {
    execute(
        "UPDATE JOURNAL.EVENTS SET PREVIOUS = ?, DIGEST = ?, ENCODED = ? WHERE ORDERING = ?",
        row.previous(),
        row.digest(),
        row.bytes(),
        row.ordering());
  }

  void clear() {
    execute("DELETE FROM JOURNAL.EVENTS; DELETE FROM JOURNAL.STUBS; DELETE FROM JOURNAL.OPEN");
  }

  /** Runs a statement as the administrator. */
  public void execute(String sql, Object... values) {
    try (Connection connection =
            DriverManager.getConnection(
                server.endpoint().url(),
                JournalEndpoint.ADMINISTRATOR_USER,
                Files.readString(directory.resolve(JournalEndpoint.ADMINISTRATOR_FILE)));
        PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.execute();
    } catch (SQLException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    store.close();
    server.close();
  }
}
