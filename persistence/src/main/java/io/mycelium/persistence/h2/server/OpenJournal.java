package io.mycelium.persistence.h2.server;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.MVStore;

/** The database from its opening until it is closed, or until a write to its file fails. */
final class OpenJournal implements AutoCloseable {
  private final Path directory;
  private final Connection administrator;
  private final Database database;
  private final MVStore store;
  private final GroupForce force;
  private final EventAppender appender;
  private final Compaction compaction;

  private OpenJournal(Path directory, Secrets secrets, Connection administrator)
      throws SQLException {
    this.directory = directory;
    this.administrator = administrator;
    this.database = databaseOf(administrator);
    this.store = database.getStore().getMvStore();
    JournalSchema.prepare(administrator, secrets);
    this.appender = new EventAppender(JournalDatabase.open(directory, secrets));
    this.force = GroupForce.of(store);
    this.compaction = new Compaction(store, force, directory);
  }

  /** Opens or creates the database; a failure leaves nothing open. */
  static OpenJournal open(Path directory, Secrets secrets) throws SQLException {
    InterruptedWrite.repair(directory.resolve(JournalDatabase.DATA_FILE));
    Connection administrator = JournalDatabase.open(directory, secrets);
    Database database = databaseOf(administrator);
    try {
      OpenJournal journal = new OpenJournal(directory, secrets, administrator);
      JournalCalls.register(database, journal);
      return journal;
    } catch (SQLException | RuntimeException e) {
      discard(database);
      throw e;
    }
  }

  static Database databaseOf(Connection connection) throws SQLException {
    return ((SessionLocal) connection.unwrap(JdbcConnection.class).getSession()).getDatabase();
  }

  EventAppender appender() {
    return appender;
  }

  GroupForce force() {
    return force;
  }

  Compaction compaction() {
    return compaction;
  }

  /** Gives a user a password of base64 characters, and forces that to disk. */
  void setPassword(String user, String password) throws SQLException {
    try (Statement statement = administrator.createStatement()) {
      statement.execute("ALTER USER %s SET PASSWORD '%s'".formatted(user, password));
    } catch (SQLException e) {
      // H2's message quotes the statement.
      throw new SQLException("H2 refused the change with error " + e.getErrorCode());
    }
    force.force();
  }

  /** H2 empties its cache whenever the size is set. */
  void dropCache() {
    store.getFileStore().setCacheSize(store.getFileStore().getCacheSize());
  }

  /** Why H2 has given up the file; it does so for good after the first failed write. */
  Optional<String> failure() {
    Throwable panic = store.getPanicException();
    if (panic != null) {
      return Optional.of(DiskSpace.explain(directory, panic));
    }
    return store.isClosed() ? Optional.of("the journal's database is closed") : Optional.empty();
  }

  /** Closes the database in order, or without writing if it has failed. */
  @Override
  public void close() {
    try {
      if (failure().isEmpty()) {
        appender.close();
        force.close();
        JournalDatabase.shutdown(administrator);
      }
    } finally {
      abandon();
    }
  }

  /** Closes the database without writing; only what was not forced yet can be lost. */
  void abandon() {
    JournalCalls.unregister(database);
    discard(database);
  }

  /** A session that is left open would, on its next use, make H2 forget the next opening. */
  private static void discard(Database database) {
    database.getStore().closeImmediately();
    for (SessionLocal session : database.getSessions(false)) {
      try {
        session.close();
      } catch (RuntimeException notRolledBack) {
        // The session is closed all the same, and the next opening rolls it back.
        assert session.isClosed();
      }
    }
    database.shutdownImmediately();
  }
}
