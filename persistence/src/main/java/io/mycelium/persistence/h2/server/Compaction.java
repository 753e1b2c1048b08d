package io.mycelium.persistence.h2.server;

import java.nio.file.Path;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.RandomAccessStore;

/**
 * Keeps the file within a small multiple of its content, in short steps between writes.
 *
 * <p>H2 writes each commit as a new chunk and frees a chunk only when none of its pages is current.
 * A step either rewrites the current pages of sparse chunks, or moves chunks from the end of the
 * file into gaps and truncates it. Under load, new chunks fill the gaps, so none is moved.
 */
final class Compaction {
  private static final double MAX_RATIO = 2.5;
  private static final long SLACK_BYTES = 8L << 20;
  private static final int MOVE_BELOW_PERCENT = 60;
  private static final int REWRITE_BYTES = 2 << 20;
  private static final long MOVE_BYTES = 16L << 20;
  private static final int MAX_FUTILE_STEPS = 20;

  /** The journal counts as under load if this many versions are written between two steps. */
  private static final int LOAD_VERSIONS = 8;

  private final MVStore store;
  private final RandomAccessStore file;
  private final GroupForce force;
  private final Path directory;

  /** The smallest overhead beside the content that was seen since the file grew too large. */
  private long leastOverhead = Long.MAX_VALUE;

  private int futileSteps;
  private long versionAfterStep;
  private boolean wasUnderLoad;

  /** The size at which steps no longer helped; they resume when the file outgrows it. */
  private long stuckAtBytes;

  Compaction(MVStore store, GroupForce force, Path directory) {
    this.store = store;
    this.file = (RandomAccessStore) store.getFileStore();
    this.force = force;
    this.directory = directory;
  }

  /**
   * Does one step, if the file is too large and there is room to work in.
   *
   * @return whether this step or anybody since the last one has written
   */
  boolean step() {
    long before = versionAfterStep;
    boolean underLoad = store.getCurrentVersion() - before >= LOAD_VERSIONS;
    if (wasUnderLoad && !underLoad) {
      // Steps that could not keep up with the load may help without it.
      restart(0);
    }
    wasUnderLoad = underLoad;
    long size = file.size();
    int fillPercent = file.getFillRate();
    long chunks = size * fillPercent / 100;
    long content = chunks * file.getChunksFillRate() / 100;
    if ((underLoad ? chunks : size) <= MAX_RATIO * content + SLACK_BYTES) {
      restart(0);
    } else if (size > stuckAtBytes && directory.toFile().getFreeSpace() > 2 * MOVE_BYTES) {
      if (underLoad || fillPercent >= MOVE_BELOW_PERCENT) {
        store.compact(100, REWRITE_BYTES);
      } else {
        file.compactMoveChunks(100, MOVE_BYTES, store);
      }
      if (!underLoad) {
        force.releaseOldVersions();
      }
      count(size + chunks - 2 * content, size);
    }
    versionAfterStep = store.getCurrentVersion();
    return versionAfterStep != before;
  }

  private void count(long overhead, long size) {
    if (overhead < leastOverhead) {
      leastOverhead = overhead;
      futileSteps = 0;
    } else if (++futileSteps == MAX_FUTILE_STEPS) {
      restart(size + SLACK_BYTES);
    }
  }

  private void restart(long stuckAt) {
    leastOverhead = Long.MAX_VALUE;
    futileSteps = 0;
    stuckAtBytes = stuckAt;
  }
}
