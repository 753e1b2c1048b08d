package io.mycelium.persistence.h2.server;

import io.mycelium.persistence.Stub;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;

/** Replaces entities by stubs, within the transactions of {@link EventAppender}. */
final class Archiver {
  private final Connection connection;
  private final PreparedStatement find;

  Archiver(Connection connection) throws SQLException {
    this.connection = connection;
    this.find =
        connection.prepareStatement(
            "SELECT SEQUENCE_NR FROM JOURNAL.STUBS WHERE PERSISTENCE_ID = ?");
  }

  /** Fails like a taken sequence number if the entity is archived. */
  void requireNotArchived(String id) throws SQLException {
    if (number(find, id) > 0) {
      throw DbException.get(ErrorCode.DUPLICATE_KEY_1, id + " is archived").getSQLException();
    }
  }

  /** Returns false if the entity is open or its last event is not the stub's. */
  boolean archive(Stub stub) throws SQLException {
    String id = stub.persistenceId();
    long archived = number(find, id);
    if (archived > 0) {
      return archived == stub.sequenceNr();
    }
    if (number("SELECT MAX(SEQUENCE_NR) FROM JOURNAL.EVENTS", id) != stub.sequenceNr()
        || number("SELECT COUNT(*) FROM JOURNAL.OPEN", id) > 0) {
      return false;
    }
    replace(stub);
    return true;
  }

  /** Stores the stub and deletes the entity's other rows, without checks. */
  void replace(Stub stub) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO JOURNAL.STUBS VALUES (?, ?, ?)")) {
      insert.setString(1, stub.persistenceId());
      insert.setLong(2, stub.sequenceNr());
      insert.setBytes(3, stub.bytes());
      insert.executeUpdate();
    }
    for (String table : List.of("EVENTS", "SNAPSHOTS", "OPEN")) {
      try (PreparedStatement delete =
          connection.prepareStatement(
              "DELETE FROM JOURNAL." + table + " WHERE PERSISTENCE_ID = ?")) {
        delete.setString(1, stub.persistenceId());
        delete.executeUpdate();
      }
    }
  }

  private long number(String select, String id) throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(select + " WHERE PERSISTENCE_ID = ?")) {
      return number(statement, id);
    }
  }

  private static long number(PreparedStatement select, String id) throws SQLException {
    select.setString(1, id);
    try (ResultSet result = select.executeQuery()) {
      return result.next() ? result.getLong(1) : 0;
    }
  }
}
