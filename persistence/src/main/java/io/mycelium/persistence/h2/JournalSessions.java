package io.mycelium.persistence.h2;

import io.mycelium.persistence.JournalUnavailableException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A pool of journal sessions, one for each concurrent thread. A session that failed is discarded;
 * the next one is opened from the current connection file.
 */
final class JournalSessions implements AutoCloseable {
  private static final long CHECK_AFTER_IDLE_NANOS = 500_000_000L;

  private final Path connectionFile;
  private final Function<Path, JournalEndpoint> login;
  private final LongSupplier nanos;
  private final ConcurrentLinkedDeque<Idle> idle = new ConcurrentLinkedDeque<>();
  private volatile boolean closed;

  private record Idle(JournalSession session, long sinceNanos) {}

  /** Work in a session; each statement is a transaction. */
  @FunctionalInterface
  interface SqlWork<T> {
    T on(JournalSession session) throws SQLException;
  }

  JournalSessions(Path connectionFile, LongSupplier nanos) {
    this(connectionFile, JournalEndpoint::read, nanos);
  }

  JournalSessions(Path connectionFile, Function<Path, JournalEndpoint> login, LongSupplier nanos) {
    this.login = login;
    this.connectionFile = connectionFile;
    this.nanos = nanos;
  }

  /** Does the work; {@code what} names it in errors. */
  <T> T call(String what, SqlWork<T> work) {
    try {
      return call(work);
    } catch (SQLException e) {
      String message =
          "journal at %s could not %s: %s".formatted(connectionFile, what, e.getMessage());
      throw JournalEndpoint.OUTAGE_STATE.equals(e.getSQLState())
          ? new JournalUnavailableException(message, e)
          : JournalUnavailableException.withoutWarden(message, e);
    }
  }

  <T> T call(SqlWork<T> work) throws SQLException {
    JournalSession session = borrow();
    boolean healthy = false;
    try {
      T result = work.on(session);
      healthy = true;
      return result;
    } catch (SQLIntegrityConstraintViolationException e) {
      healthy = true;
      throw e;
    } finally {
      if (healthy && !closed) {
        idle.push(new Idle(session, nanos.getAsLong()));
      } else {
        session.closeQuietly();
      }
    }
  }

  private JournalSession borrow() throws SQLException {
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      boolean fresh = nanos.getAsLong() - next.sinceNanos() < CHECK_AFTER_IDLE_NANOS;
      if (fresh || next.session().answers()) {
        return next.session();
      }
      next.session().closeQuietly();
    }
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
        H2Driver.connect(endpoint.url(), endpoint.user(), endpoint.password()));
  }

  @Override
  public void close() {
    closed = true;
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      next.session().closeQuietly();
    }
  }
}
