package io.mycelium.persistence.sql;

import io.mycelium.persistence.SharedRecords;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/** The shared records. Every write is one conditional statement, and is durable. */
record RecordTable(JournalSessions sessions) implements SharedRecords {
  private static final int PER_FORCE = 500;
  private static final String SELECT = "SELECT NAME, CONTENT FROM JOURNAL.RECORDS WHERE KIND = ?";
  private static final String INSERT =
      "INSERT INTO JOURNAL.RECORDS (KIND, NAME, CONTENT) VALUES (?, ?, ?)";
  private static final String EXPECTED = " WHERE KIND = ? AND NAME = ? AND CONTENT = ?";
  private static final String UPDATE = "UPDATE JOURNAL.RECORDS SET CONTENT = ?" + EXPECTED;
  private static final String DELETE = "DELETE FROM JOURNAL.RECORDS" + EXPECTED;

  @Override
  public Map<String, String> all(String kind) {
    return select(SELECT, kind);
  }

  @Override
  public String get(String kind, String name) {
    return select(SELECT + " AND NAME = ?", kind, name).getOrDefault(name, "");
  }

  @Override
  public boolean swap(String kind, String name, String expected, String next) {
    boolean applied;
    if (expected.isEmpty()) {
      applied = !next.isEmpty() && write(INSERT, kind, name, next);
    } else if (next.isEmpty()) {
      applied = write(DELETE, kind, name, expected);
    } else {
      applied = write(UPDATE, next, kind, name, expected);
    }
    return applied || get(kind, name).equals(next);
  }

  @Override
  public void addAll(String kind, Map<String, String> records) {
    for (var part : records.entrySet().stream().gather(Gatherers.windowFixed(PER_FORCE)).toList()) {
      var _ =
          sessions.call(
              "add shared records",
              session -> {
                for (Map.Entry<String, String> each : part) {
                  var _ =
                      session.bound(INSERT, kind, each.getKey(), each.getValue()).executeUpdate();
                }
                sessions.dialect().force(session);
                return true;
              });
    }
  }

  private Map<String, String> select(String sql, Object... values) {
    return sessions.call(
        "read the shared records",
        session -> {
          Map<String, String> records = new TreeMap<>();
          try (ResultSet rows = session.bound(sql, values).executeQuery()) {
            while (rows.next()) {
              records.put(rows.getString(1), rows.getString(2));
            }
          }
          return records;
        });
  }

  private boolean write(String sql, Object... values) {
    return sessions.call(
        "write a shared record",
        session -> {
          boolean applied;
          try {
            applied = session.bound(sql, values).executeUpdate() == 1;
          } catch (SQLException e) {
            if (!JournalSession.isTakenKey(e)) {
              throw e;
            }
            applied = false;
          }
          // Also after a refusal: a repeated write may find its own value, not yet forced.
          sessions.dialect().force(session);
          return applied;
        });
  }
}
