package io.mycelium.persistence.sql;

import java.sql.SQLException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A pool of journal sessions. A session that failed is discarded. */
public final class JournalSessions implements AutoCloseable {
  private static final long CHECK_AFTER_IDLE_NANOS = 500_000_000L;
  private static final int TURN_LIMIT_SECONDS = 10;

  private final SqlDialect dialect;
  private final LongSupplier nanos;
  private final Semaphore free;
  private final ConcurrentLinkedDeque<Idle> idle = new ConcurrentLinkedDeque<>();
  private volatile boolean closed;

  private record Idle(JournalSession session, long sinceNanos) {}

  /** Work in a session; each statement is a transaction. */
  @FunctionalInterface
  public interface SqlWork<T> {
    T on(JournalSession session) throws SQLException;
  }

  /** A pool that connects on first use. */
  public JournalSessions(SqlDialect dialect, LongSupplier nanos) {
    this.dialect = dialect;
    this.nanos = nanos;
    this.free = new Semaphore(dialect.maxSessions(), true);
  }

  SqlDialect dialect() {
    return dialect;
  }

  /** Does the work; {@code what} names it in errors. */
  public <T> T call(String what, SqlWork<T> work) {
    try {
      return call(work);
    } catch (SQLException e) {
      throw dialect.unavailable(what, e);
    }
  }

  <T> T call(SqlWork<T> work) throws SQLException {
    takeTurn();
    try {
      return use(borrow(), work);
    } finally {
      free.release();
    }
  }

  private void takeTurn() throws SQLException {
    try {
      // The first call does not look at the thread's interrupt flag.
      if (!free.tryAcquire() && !free.tryAcquire(TURN_LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new SQLException(
            "all %d connections were busy for %d s"
                .formatted(dialect.maxSessions(), TURN_LIMIT_SECONDS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("the wait for a connection was interrupted", e);
    }
  }

  private <T> T use(JournalSession session, SqlWork<T> work) throws SQLException {
    boolean healthy = false;
    try {
      T result = work.on(session);
      healthy = true;
      return result;
    } catch (SQLException e) {
      healthy = JournalSession.isTakenKey(e);
      throw e;
    } finally {
      if (healthy && !closed) {
        idle.push(new Idle(session, nanos.getAsLong()));
      } else {
        session.close();
      }
    }
  }

  private JournalSession borrow() throws SQLException {
    Idle next = idle.poll();
    if (next != null) {
      boolean fresh = nanos.getAsLong() - next.sinceNanos() < CHECK_AFTER_IDLE_NANOS;
      if (fresh || next.session().answers()) {
        return next.session();
      }
      next.session().close();
      // The others are older, and a silent server would cost a timeout for each.
      closeIdle();
    }
    return dialect.connect();
  }

  private void closeIdle() {
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      next.session().close();
    }
  }

  @Override
  public void close() {
    closed = true;
    closeIdle();
  }
}
