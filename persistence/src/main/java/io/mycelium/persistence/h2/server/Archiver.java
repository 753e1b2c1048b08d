package io.mycelium.persistence.h2.server;

import io.mycelium.persistence.BaseSnapshots;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.Stub;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;

/** Removes entities or replaces them by stubs, within the transactions of {@link EventAppender}. */
final class Archiver {
  private static final String OF_ENTITY = " WHERE PERSISTENCE_ID = ?";
  private static final String STUB = "SELECT SEQUENCE_NR FROM JOURNAL.STUBS" + OF_ENTITY;
  private static final String LAST =
      " FROM JOURNAL.EVENTS"
          + OF_ENTITY
          + " ORDER BY PERSISTENCE_ID DESC, SEQUENCE_NR DESC LIMIT 1";

  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  Archiver(Connection connection) {
    this.connection = connection;
  }

  /** Fails like a taken sequence number if the entity of a new row is archived or was removed. */
  void requireContinuable(StoredRow row) throws SQLException {
    String id = row.persistenceId();
    boolean continues = row.isSealed() && row.sequenceNr() > 1;
    if (continues
        ? number("SELECT SEQUENCE_NR" + LAST, id) < row.sequenceNr() - 1
        : number(STUB, id) > 0) {
      throw DbException.get(ErrorCode.DUPLICATE_KEY_1, id + " is archived or removed")
          .getSQLException();
    }
  }

  /** Returns false if the entity is open or its last event is not the stub's. */
  boolean archive(Stub stub) throws SQLException {
    String id = stub.persistenceId();
    long archived = number(STUB, id);
    if (archived > 0) {
      return archived == stub.sequenceNr();
    }
    if (number("SELECT SEQUENCE_NR" + LAST, id) != stub.sequenceNr() || isOpen(id)) {
      return false;
    }
    replace(stub);
    return true;
  }

  /** Returns false if the entity is open or its last event has another index. */
  boolean remove(String id, long lastIndex) throws SQLException {
    if (number("SELECT ORDERING" + LAST, id) != lastIndex || isOpen(id)) {
      return false;
    }
    delete("EVENTS", id);
    delete("SNAPSHOTS", id);
    delete("SNAPSHOTS", BaseSnapshots.idOf(id));
    return true;
  }

  /** Stores the stub and deletes the entity's other rows, without checks. */
  void replace(Stub stub) throws SQLException {
    PreparedStatement insert =
        prepared("INSERT INTO JOURNAL.STUBS VALUES (?, ?, ?)", stub.persistenceId());
    insert.setLong(2, stub.sequenceNr());
    insert.setBytes(3, stub.bytes());
    insert.executeUpdate();
    for (String table : List.of("EVENTS", "SNAPSHOTS", "OPEN")) {
      delete(table, stub.persistenceId());
    }
  }

  private boolean isOpen(String id) throws SQLException {
    return number("SELECT COUNT(*) FROM JOURNAL.OPEN" + OF_ENTITY, id) > 0;
  }

  private void delete(String table, String id) throws SQLException {
    prepared("DELETE FROM JOURNAL." + table + OF_ENTITY, id).executeUpdate();
  }

  private long number(String select, String id) throws SQLException {
    try (ResultSet result = prepared(select, id).executeQuery()) {
      return result.next() ? result.getLong(1) : 0;
    }
  }

  /** A statement whose first parameter is the id. It is closed with the connection. */
  private PreparedStatement prepared(String sql, String id) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      statements.put(sql, statement);
    }
    statement.setString(1, id);
    return statement;
  }
}
