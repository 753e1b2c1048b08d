package io.mycelium.audit.proof;

import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.RollbackGuard;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.postgres.PostgresServer;
import io.mycelium.persistence.sql.JournalSession;
import java.sql.DriverManager;
import java.sql.SQLException;

/** A journal in a real PostgreSQL, with access to its tables. */
final class PostgresLog implements Tampering, AutoCloseable {
  private final PostgresServer server = PostgresServer.shared();
  private final String address = server.newJournal();
  private final String events = PostgresServer.settings(address).address().schema() + ".events";
  private final JournalStore store = PostgresServer.open(address);

  @Override
  public void delete(StoredRow row) {
    execute("DELETE FROM " + events + " WHERE ordering = ?", row.ordering());
  }

  @Override
  public void overwrite(StoredRow row) {
    execute(
        "UPDATE " + events + " SET previous = ?, digest = ?, encoded = ? WHERE ordering = ?",
        row.previous(),
        row.digest(),
        row.bytes(),
        row.ordering());
  }

  private void execute(String sql, Object... values) {
    String url = "jdbc:postgresql://127.0.0.1:%d/fleet".formatted(server.port());
    try (JournalSession session =
        new JournalSession(DriverManager.getConnection(url, "fleet", "fleet"), "")) {
      session.bound(sql, values).execute();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    // This client would refuse to go on, but whoever tampers has another.
    store.guard().orElseThrow().demand(RollbackGuard.Mark.START);
  }

  JournalStore store() {
    return store;
  }

  @Override
  public void close() {
    store.close();
  }
}
