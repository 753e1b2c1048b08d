package io.mycelium.persistence.h2.server;

import io.mycelium.persistence.Stub;
import io.mycelium.persistence.h2.NewEvents;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.h2.api.ErrorCode;
import org.h2.engine.Database;
import org.h2.message.DbException;

/** The procedures that nodes call through aliases of the database. H2 finds static methods only. */
public final class JournalCalls {
  private static final Map<Database, OpenJournal> SERVERS = new ConcurrentHashMap<>();

  private JournalCalls() {}

  static void register(Database database, OpenJournal served) {
    SERVERS.put(database, served);
  }

  static void unregister(Database database) {
    SERVERS.remove(database);
  }

  /** {@code CALL JOURNAL.FORCE()}: returns when everything committed so far is on disk. */
  public static void force(Connection caller) throws SQLException {
    called(caller).force().force();
  }

  /**
   * {@code CALL JOURNAL.APPEND(events)}: returns when they are on disk, all or none of them.
   *
   * @param events as {@link NewEvents} encodes them
   */
  public static void append(Connection caller, byte[][] events) throws SQLException {
    OpenJournal served = called(caller);
    try {
      served.appender().append(NewEvents.decode(events));
      served.force().force();
    } catch (SQLException | RuntimeException e) {
      Optional<String> failure = served.failure();
      if (failure.isPresent()) {
        throw new SQLException(failure.get(), e);
      }
      throw e;
    }
  }

  /** {@code CALL JOURNAL.ARCHIVE(id, sequenceNr, bytes)}, for the administrator only. */
  public static boolean archive(Connection caller, String id, long sequenceNr, byte[] bytes)
      throws SQLException {
    OpenJournal served = calledByAdministrator(caller);
    boolean archived = served.appender().archive(new Stub(id, sequenceNr, bytes));
    served.force().force();
    return archived;
  }

  /** {@code CALL JOURNAL.REMOVE(ids, indexes of their last events)}, for the administrator only. */
  public static int remove(Connection caller, String[] ids, Long[] lastIndexes)
      throws SQLException {
    OpenJournal served = calledByAdministrator(caller);
    int removed = served.appender().remove(ids, lastIndexes);
    served.force().force();
    return removed;
  }

  private static OpenJournal calledByAdministrator(Connection caller) throws SQLException {
    if (!caller.getMetaData().getUserName().equals(Secrets.ADMINISTRATOR_USER)) {
      throw DbException.get(ErrorCode.ADMIN_RIGHTS_REQUIRED).getSQLException();
    }
    return called(caller);
  }

  private static OpenJournal called(Connection caller) throws SQLException {
    OpenJournal served = SERVERS.get(OpenJournal.databaseOf(caller));
    if (served == null) {
      throw new SQLException("the journal server is stopping, nothing was stored");
    }
    return served;
  }
}
