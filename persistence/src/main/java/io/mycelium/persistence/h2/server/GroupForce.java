package io.mycelium.persistence.h2.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.h2.mvstore.MVStore;

/**
 * Forces the database to disk; all who call while one force runs share the next.
 *
 * <p>H2 does not know what is on disk, so by default it reuses space only after 45 s. Here space is
 * reused as soon as no version that a recovery could need refers to it.
 */
final class GroupForce {
  /** A recovery follows the chunks from the header's version, which is up to 21 versions old. */
  private static final int VERSIONS_KEPT = 24;

  private final MVStore store;
  private final ReentrantLock oneAtATime = new ReentrantLock();
  private final AtomicLong asked = new AtomicLong();
  private final AtomicLong performed = new AtomicLong();

  /** INVARIANT: everything committed before this many calls is on disk; guarded by the lock. */
  private long forced;

  /** The last version that is on disk; guarded by the lock. */
  private long syncedVersion = -1;

  /** Forced versions, the oldest first; H2 overwrites nothing of them. Guarded by the lock. */
  private final List<MVStore.TxCounter> pinned = new ArrayList<>();

  private GroupForce(MVStore store) {
    this.store = store;
  }

  /** Takes over H2's decisions on when to write and when to reuse space. */
  static GroupForce of(MVStore store) {
    GroupForce force = new GroupForce(store);
    // 0 waits for H2's background threads to end, but would write at each SQL commit; -1 does not.
    store.setAutoCommitDelay(0);
    store.setAutoCommitDelay(-1);
    store.setVersionsToKeep(VERSIONS_KEPT);
    force.force();
    store.setRetentionTime(0);
    return force;
  }

  /** Returns when everything committed so far is on disk. */
  void force() {
    long mine = asked.incrementAndGet();
    oneAtATime.lock();
    try {
      if (forced < mine) {
        long covered = asked.get();
        MVStore.TxCounter version = store.registerVersionUsage();
        store.commit();
        // Waits for any write under way, and makes H2 give up the file if the force fails.
        store.executeFilestoreOperation(this::syncIfWritten);
        pin(version);
        forced = covered;
      }
    } finally {
      oneAtATime.unlock();
    }
  }

  /** Each recovery of an entity asks for a force, and mostly finds nothing new. */
  private void syncIfWritten() {
    long written = store.getCurrentVersion();
    if (written != syncedVersion) {
      store.getFileStore().sync();
      syncedVersion = written;
      performed.incrementAndGet();
    }
  }

  private void pin(MVStore.TxCounter version) {
    if (pinned.contains(version)) {
      store.deregisterVersionUsage(version);
      return;
    }
    pinned.add(version);
    while (pinned.size() > 1 && pinned.get(1).version <= version.version - VERSIONS_KEPT) {
      store.deregisterVersionUsage(pinned.removeFirst());
    }
  }

  /** Commits empty versions until H2 has freed all chunks that are obsolete now. */
  void releaseOldVersions() {
    for (int versions : new int[] {2, 1, VERSIONS_KEPT, 1}) {
      for (int i = 0; i < versions; i++) {
        store.setStoreVersion(store.getStoreVersion());
        store.commit();
      }
      force();
    }
  }

  /** Forces once more and releases all versions, as H2 requires before it closes the file. */
  void close() {
    oneAtATime.lock();
    try {
      force();
      pinned.forEach(store::deregisterVersionUsage);
      pinned.clear();
    } finally {
      oneAtATime.unlock();
    }
  }

  /** How many forces were requested, and how many were performed. */
  JournalServer.Forces counts() {
    return new JournalServer.Forces(asked.get(), performed.get());
  }
}
