package io.mycelium.persistence.sql;

import io.mycelium.persistence.Stub;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The statements on the table of stubs. */
final class StubTable {
  private static final String SELECT =
      "SELECT PERSISTENCE_ID, SEQUENCE_NR, ENCODED FROM JOURNAL.STUBS";

  private StubTable() {}

  /** Needs a session of the administrator. */
  static boolean archive(JournalSession session, Stub stub) throws SQLException {
    String call = "SELECT JOURNAL.ARCHIVE(?, ?, ?)";
    return session.first(
        Boolean.class, false, call, stub.persistenceId(), stub.sequenceNr(), stub.bytes());
  }

  static Optional<Stub> find(JournalSession session, String id) throws SQLException {
    PreparedStatement select = session.prepared(SELECT + " WHERE PERSISTENCE_ID = ?");
    select.setString(1, id);
    return stubs(select).stream().findFirst();
  }

  static List<Stub> findAll(JournalSession session, List<String> ids) throws SQLException {
    Object array = ids.toArray(String[]::new);
    return stubs(session.bound(SELECT + " WHERE PERSISTENCE_ID = ANY(?)", array));
  }

  static List<Stub> list(JournalSession session, String prefix, String after, int limit)
      throws SQLException {
    return stubs(EventTable.idPage(session, SELECT, prefix, after, limit));
  }

  private static List<Stub> stubs(PreparedStatement select) throws SQLException {
    List<Stub> stubs = new ArrayList<>();
    try (ResultSet result = select.executeQuery()) {
      while (result.next()) {
        stubs.add(new Stub(result.getString(1), result.getLong(2), result.getBytes(3)));
      }
    }
    return stubs;
  }
}
