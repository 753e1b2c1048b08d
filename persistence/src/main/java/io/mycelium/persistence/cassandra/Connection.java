package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The driver's session, opened on first use. The driver resolves names only once, so a session that
 * has lost all its nodes is replaced by one from freshly resolved names.
 */
final class Connection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final Duration REOPEN_EVERY = Duration.ofSeconds(5);

  private final Supplier<CqlSession> opener;
  private volatile @Nullable Open open;
  private boolean closed;
  private final AtomicBoolean reopening = new AtomicBoolean();

  /** A session, and the statements that it has prepared, by their text. */
  record Open(CqlSession session, Map<String, CompletableFuture<PreparedStatement>> prepared) {
    private boolean hasNoNode() {
      return session.getMetadata().getNodes().values().stream()
          .allMatch(node -> node.getOpenConnections() == 0);
    }
  }

  Connection(Supplier<CqlSession> opener) {
    this.opener = opener;
  }

  /** Blocks until the first connection is made. */
  Open get() {
    Open known = open;
    return known != null ? known : connect();
  }

  private synchronized Open connect() {
    if (closed) {
      throw new JournalUnavailableException("journal client is closed");
    }
    if (open == null) {
      open = new Open(opener.get(), new ConcurrentHashMap<>());
    }
    return open;
  }

  /** A statement has failed. Replaces the session in the background if it stays without a node. */
  void failed(Open used) {
    if (used.hasNoNode() && reopening.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(
              REOPEN_EVERY.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(this::reopen);
    }
  }

  private void reopen() {
    try {
      if (isLost()) {
        var _ = swap(opener.get()).closeAsync();
      }
    } catch (JournalUnavailableException e) {
      LOG.debug("no new session; the next failed statement tries again", e);
    } finally {
      reopening.set(false);
    }
  }

  private synchronized boolean isLost() {
    return !closed && open != null && open.hasNoNode();
  }

  /** Returns the session that is not needed: the new one, if the old one has a node again. */
  private synchronized CqlSession swap(CqlSession fresh) {
    if (!isLost()) {
      return fresh;
    }
    CqlSession lost = get().session();
    open = new Open(fresh, new ConcurrentHashMap<>());
    LOG.info("connected to Cassandra again, after resolving its names anew");
    return lost;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (open != null) {
      open.session().close();
    }
  }
}
