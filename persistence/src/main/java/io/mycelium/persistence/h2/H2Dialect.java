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
import java.util.Set;
import java.util.function.Function;
import org.h2.api.ErrorCode;
import org.h2.jdbc.JdbcException;

/**
 * Talks to the journal server of this machine. Each connection is made from the current connection
 * file.
 *
 * @param login reads the endpoint from that file
 */
record H2Dialect(Path connectionFile, Function<Path, JournalEndpoint> login) implements SqlDialect {
  /** The errors of an open session after a write of the database has failed. */
  private static final Set<Integer> CLOSED =
      Set.of(
          ErrorCode.GENERAL_ERROR_1,
          ErrorCode.IO_EXCEPTION_1,
          ErrorCode.DATABASE_IS_CLOSED,
          ErrorCode.DATABASE_CALLED_AT_SHUTDOWN);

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

  /** Only the error of a statement tells a closed database from a server that is gone. */
  @Override
  public void check(JournalSession session) throws SQLException {
    session.prepared("SELECT 1").execute();
  }

  @Override
  public JournalUnavailableException unavailable(String what, SQLException failure) {
    String message =
        "journal at %s could not %s: %s".formatted(connectionFile, what, failure.getMessage());
    SQLException cause = failure;
    if (CLOSED.contains(failure.getErrorCode())) {
      // The server tells only a new connection why it has closed the database.
      try (JournalSession _ = connect()) {
        return new JournalUnavailableException(message, failure);
      } catch (SQLException refusal) {
        cause = refusal;
      } catch (JournalUnavailableException _) {
        return JournalUnavailableException.withoutWarden(message, failure);
      }
    }
    return JournalEndpoint.OUTAGE_STATE.equals(cause.getSQLState())
            && cause instanceof JdbcException outage
        ? new JournalUnavailableException(outage.getOriginalMessage(), failure)
        : JournalUnavailableException.withoutWarden(message, failure);
  }

  @Override
  public int maxSessions() {
    return Integer.MAX_VALUE;
  }
}
