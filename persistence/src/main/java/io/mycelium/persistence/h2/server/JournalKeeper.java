package io.mycelium.persistence.h2.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the database open and compact. After a failed write it reopens it as soon as it can. */
final class JournalKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalKeeper.class);
  private static final long INTERVAL_MS = 250;
  private static final long IDLE_INTERVAL_MS = 1_000;

  private final Path directory;
  private final Secrets secrets;
  private final Lock maintenance = new ReentrantLock();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("journal-keeper").factory());
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile OpenJournal journal;

  /** INVARIANT: not null exactly while {@link #journal} is closed after a failure. */
  private volatile @Nullable String outage;

  private JournalKeeper(Path directory, Secrets secrets, OpenJournal journal) {
    this.directory = directory;
    this.secrets = secrets;
    this.journal = journal;
  }

  static JournalKeeper start(Path directory, Secrets secrets) throws SQLException {
    JournalKeeper keeper =
        new JournalKeeper(directory, secrets, OpenJournal.open(directory, secrets));
    keeper.thread.execute(keeper::maintainUntilClosed);
    return keeper;
  }

  /** Why the journal can't be used now. */
  Optional<String> outage() {
    return Optional.ofNullable(outage).or(() -> journal.failure());
  }

  /** The counts since the database was last opened. */
  JournalServer.Forces forces() {
    return journal.force().counts();
  }

  void dropCache() {
    journal.dropCache();
  }

  /**
   * Replaces both passwords; open sessions go on.
   *
   * @param publish gives the nodes their password
   * @param done is told each step that has ended
   */
  void replacePasswords(Consumer<String> publish, Consumer<String> done) throws SQLException {
    // A backup must hold the database together with the password that opens it.
    maintenance.lock();
    try {
      Optional<String> failure = outage();
      if (failure.isPresent()) {
        throw new SQLException(failure.get());
      }
      if (secrets.next().isPresent()) {
        // The database may have an interrupted attempt's password, and so may a thief.
        journal.setPassword(Secrets.ADMINISTRATOR_USER, secrets.prepareNext());
        secrets.promoteNext();
      }
      String next = secrets.prepareNext();
      done.accept("made the administrator's new password");
      journal.setPassword(Secrets.ADMINISTRATOR_USER, next);
      done.accept("changed it in the database");
      secrets.promoteNext();
      done.accept("stored it");
      replaceNodePassword(publish);
      done.accept("changed the password of the nodes");
    } finally {
      maintenance.unlock();
    }
  }

  private void replaceNodePassword(Consumer<String> publish) throws SQLException {
    String next = Secrets.generate();
    journal.setPassword(JournalSchema.NODE_USER, next);
    try {
      publish.accept(next);
    } catch (UncheckedIOException e) {
      journal.setPassword(JournalSchema.NODE_USER, secrets.node());
      throw e;
    }
    secrets.useForNodes(next);
  }

  /** While this is held, the file is neither compacted nor reopened. */
  Lock maintenance() {
    return maintenance;
  }

  private void maintainUntilClosed() {
    try {
      boolean active = true;
      while (!closing.await(active ? INTERVAL_MS : IDLE_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
        active = maintain();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if the journal works and nothing has been written since the last call. */
  private boolean maintain() {
    if (!maintenance.tryLock()) {
      return true;
    }
    try {
      if (outage != null) {
        reopen();
      } else {
        journal.failure().or(() -> DiskSpace.exhausted(directory)).ifPresent(this::giveUp);
        return outage != null || journal.compaction().step();
      }
    } catch (RuntimeException e) {
      LOG.warn("maintenance of the journal failed and will be repeated", e);
    } finally {
      maintenance.unlock();
    }
    return true;
  }

  private void giveUp(String failure) {
    LOG.error(failure);
    outage = failure;
    journal.abandon();
  }

  private void reopen() {
    try {
      DiskSpace.probe(directory);
      journal = OpenJournal.open(directory, secrets);
      outage = null;
      LOG.info("the journal in {} works again", directory);
    } catch (IOException | SQLException | RuntimeException e) {
      String failure = DiskSpace.explain(directory, e);
      if (!failure.equals(outage)) {
        LOG.error(failure);
      }
      outage = failure;
    }
  }

  @Override
  public void close() {
    // No interrupt: it would close the file's channel in the middle of a write.
    closing.countDown();
    boolean interrupted = Thread.interrupted();
    thread.close();
    try {
      if (outage == null) {
        journal.close();
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
