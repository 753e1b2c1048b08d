package io.mycelium.persistence.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A connection to the journal that caches its prepared statements, since preparing costs a round
 * trip.
 */
public final class JournalSession implements AutoCloseable {
  private final Connection connection;
  private final String schema;
  private final Map<String, PreparedStatement> prepared = new HashMap<>();

  /** A session in which {@code schema} takes the place of {@code JOURNAL} in all statements. */
  public JournalSession(Connection connection, String schema) {
    this.connection = connection;
    this.schema = schema;
  }

  /** The statement, to be used before the next one; it stays open with the session. */
  public PreparedStatement prepared(String sql) throws SQLException {
    PreparedStatement known = prepared.get(sql);
    if (known == null) {
      known = connection.prepareStatement(sql.replace("JOURNAL.", schema + "."));
      prepared.put(sql, known);
    }
    return known;
  }

  /** The same with its parameters set. */
  public PreparedStatement bound(String sql, Object... values) throws SQLException {
    PreparedStatement statement = prepared(sql);
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  /** The first value of a query's result; {@code none} if there is no row or it is null. */
  public <T> T first(Class<T> type, T none, String sql, Object... values) throws SQLException {
    try (ResultSet result = bound(sql, values).executeQuery()) {
      return result.next() ? Objects.requireNonNullElse(result.getObject(1, type), none) : none;
    }
  }

  /** Whether a statement failed because a key is taken. */
  static boolean isTakenKey(SQLException failure) {
    return "23505".equals(failure.getSQLState());
  }

  boolean answers() {
    try {
      return prepared("SELECT 1").execute();
    } catch (SQLException e) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      // The server is gone, and the connection with it.
      assert !e.getMessage().isEmpty();
    }
  }
}
