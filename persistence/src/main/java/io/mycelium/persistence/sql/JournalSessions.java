package io.mycelium.persistence.sql;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A pool of journal sessions. A session that failed is discarded, and so are those that only a
 * burst has needed. If the server has no room for another, a call waits for an open one.
 */
public final class JournalSessions implements AutoCloseable {
  private static final long CHECK_AFTER_IDLE_NANOS = 500_000_000L;
  private static final long CLOSE_AFTER_IDLE_NANOS = 30_000_000_000L;
  private static final int RECHECK_MS = 50;
  private static final int TURN_LIMIT_SECONDS = 10;

  /** Short, since a write must not be stored long after its deadline. */
  private static final int TAKEOVER_LIMIT_SECONDS = 1;

  private final SqlDialect dialect;
  private final LongSupplier nanos;
  private final @Nullable JournalSessions readers;
  private final Semaphore free;
  private final ConcurrentLinkedDeque<Idle> idle = new ConcurrentLinkedDeque<>();

  /** Passes a session to the call that has waited longest for one. */
  private final SynchronousQueue<JournalSession> returned = new SynchronousQueue<>(true);

  /** The sessions that are open, or are being opened. */
  private final AtomicInteger open = new AtomicInteger();

  private volatile boolean closed;

  private record Idle(JournalSession session, long sinceNanos) {}

  /** Work in a session; each statement is a transaction. */
  @FunctionalInterface
  public interface SqlWork<T> {
    T on(JournalSession session) throws SQLException;
  }

  /** A pool that connects on first use. */
  public JournalSessions(SqlDialect dialect, LongSupplier nanos) {
    this(dialect, nanos, null);
  }

  private JournalSessions(
      SqlDialect dialect, LongSupplier nanos, @Nullable JournalSessions readers) {
    this.readers = readers;
    this.dialect = dialect;
    this.nanos = nanos;
    this.free = new Semaphore(dialect.maxSessions(), true);
  }

  /** A pool for one writer, which takes a session of this pool if the server is full. */
  JournalSessions forWriter() {
    return new JournalSessions(dialect, nanos, this);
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
      throw interrupted(e);
    }
  }

  private static SQLException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new SQLException("the wait for a connection was interrupted", e);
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
        keep(session);
      } else {
        discard(session);
      }
    }
  }

  private void keep(JournalSession session) {
    long now = nanos.getAsLong();
    if (!returned.offer(session)) {
      idle.push(new Idle(session, now));
    }
    Idle oldest = idle.peekLast();
    if (oldest != null
        && now - oldest.sinceNanos() > CLOSE_AFTER_IDLE_NANOS
        && idle.remove(oldest)) {
      discard(oldest.session());
    }
  }

  private void discard(JournalSession session) {
    open.decrementAndGet();
    session.close();
  }

  private JournalSession borrow() throws SQLException {
    Idle next = idle.poll();
    if (next != null) {
      boolean fresh = nanos.getAsLong() - next.sinceNanos() < CHECK_AFTER_IDLE_NANOS;
      if (fresh || next.session().answers()) {
        return next.session();
      }
      discard(next.session());
      // The others are older, and a silent server would cost a timeout for each.
      closeIdle();
    }
    try {
      return connect();
    } catch (SQLTransientConnectionException full) {
      return (readers == null ? awaitOwn(TURN_LIMIT_SECONDS) : takeFrom(readers))
          .orElseThrow(() -> full);
    }
  }

  /** The session stays open, because another client could take the place of a closed one. */
  private Optional<JournalSession> takeFrom(JournalSessions other) throws SQLException {
    Optional<JournalSession> taken = other.awaitOwn(TAKEOVER_LIMIT_SECONDS);
    if (taken.isPresent()) {
      other.open.decrementAndGet();
      open.incrementAndGet();
    }
    return taken;
  }

  private JournalSession connect() throws SQLException {
    open.incrementAndGet();
    try {
      return dialect.connect();
    } catch (SQLException | RuntimeException e) {
      open.decrementAndGet();
      throw e;
    }
  }

  private Optional<JournalSession> awaitOwn(int seconds) throws SQLException {
    try {
      for (int ms = 0; ms < seconds * 1_000 && open.get() > 0; ms += RECHECK_MS) {
        Idle next = idle.poll();
        JournalSession session =
            next != null ? next.session() : returned.poll(RECHECK_MS, TimeUnit.MILLISECONDS);
        if (session != null) {
          return Optional.of(session);
        }
      }
      return Optional.empty();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private void closeIdle() {
    for (Idle next = idle.poll(); next != null; next = idle.poll()) {
      discard(next.session());
    }
  }

  @Override
  public void close() {
    closed = true;
    closeIdle();
  }
}
