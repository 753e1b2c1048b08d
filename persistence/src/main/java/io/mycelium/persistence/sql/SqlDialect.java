package io.mycelium.persistence.sql;

import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.NewEvent;
import io.mycelium.runtime.event.Openness;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** The steps of a journal's client that differ between SQL databases. */
public interface SqlDialect {
  /**
   * Opens a session.
   *
   * @throws java.sql.SQLTransientConnectionException if the server may have no room for another
   */
  JournalSession connect() throws SQLException;

  /** Adds the events and their changes of openness in one transaction, which is then durable. */
  void append(JournalSession session, List<NewEvent> events, Map<String, Openness> changes)
      throws SQLException;

  /** Returns when everything committed so far is durable. */
  void force(JournalSession session) throws SQLException;

  /** Explains a failure; {@code what} names the operation. */
  JournalUnavailableException unavailable(String what, SQLException failure);

  /** The most sessions that one pool may have open. */
  int maxSessions();

  /** Throws unless the database answers on this session. */
  default void check(JournalSession session) throws SQLException {
    if (!session.answers()) {
      throw new SQLException("the connection is closed");
    }
  }
}
