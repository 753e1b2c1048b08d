package io.mycelium.persistence.h2;

import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.sql.JournalSession;
import io.mycelium.persistence.sql.JournalSessions;
import io.mycelium.persistence.sql.SqlDialect;
import io.mycelium.runtime.event.Openness;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Talks to the journal server of this machine. Each connection is made from the current connection
 * file.
 *
 * @param login reads the endpoint from that file
 */
record H2Dialect(Path connectionFile, Function<Path, JournalEndpoint> login) implements SqlDialect {
  /** A pool with the rights of a node. */
  static JournalSessions sessions(Path connectionFile) {
    return new JournalSessions(ofNode(connectionFile), System::nanoTime);
  }

  static H2Dialect ofNode(Path connectionFile) {
    return new H2Dialect(connectionFile, JournalEndpoint::read);
  }

  @Override
  public JournalSession connect() throws SQLException {
    JournalEndpoint endpoint = login.apply(connectionFile);
    try {
      return connect(endpoint);
    } catch (SQLInvalidAuthorizationSpecException refused) {
      // H2 refuses slowly, so a password that is being replaced is in its file by now.
      JournalEndpoint now = login.apply(connectionFile);
      if (now.equals(endpoint)) {
        throw refused;
      }
      return connect(now);
    }
  }

  private static JournalSession connect(JournalEndpoint endpoint) throws SQLException {
    return new JournalSession(
        H2Driver.connect(endpoint.url(), endpoint.user(), endpoint.password()), "JOURNAL");
  }

  @Override
  public void append(JournalSession session, List<NewEvent> events, Map<String, Openness> changes)
      throws SQLException {
    PreparedStatement append = session.prepared("CALL JOURNAL.APPEND(?)");
    append.setObject(1, new NewEvents(events, changes).encoded());
    append.execute();
  }

  @Override
  public void force(JournalSession session) throws SQLException {
    session.prepared("CALL JOURNAL.FORCE()").execute();
  }

  @Override
  public JournalUnavailableException unavailable(String what, SQLException failure) {
    String message =
        "journal at %s could not %s: %s".formatted(connectionFile, what, failure.getMessage());
    return JournalEndpoint.OUTAGE_STATE.equals(failure.getSQLState())
        ? new JournalUnavailableException(message, failure)
        : JournalUnavailableException.withoutWarden(message, failure);
  }

  @Override
  public int maxSessions() {
    return Integer.MAX_VALUE;
  }
}
