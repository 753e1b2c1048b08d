package io.mycelium.storage.replication;

import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Reads this node's snapshots slowly and regularly, and records those that are damaged. */
final class SnapshotScrub {
  private static final Duration MAX_LOOK_INTERVAL = Duration.ofHours(1);

  private final Storage storage;
  private final Semaphore turn;
  private volatile Deadline nextLook = Deadline.now();
  private volatile boolean closed;

  /** The turn is shared by the slow scrubs of a node. */
  SnapshotScrub(Storage storage, Semaphore turn) {
    this.storage = storage;
    this.turn = turn;
  }

  /** Looks for snapshots that are due; never waits. */
  void check() {
    if (nextLook.isOver() && turn.tryAcquire()) {
      storage.context().executor().execute(this::run);
    }
  }

  private void run() {
    try {
      for (VolumeRecord snapshot : storage.snapshots().loadAll()) {
        if (snapshot.ready() && isHere(snapshot) && Scrub.timeLeft(storage, snapshot).isZero()) {
          store(snapshot, damageOf(snapshot));
        }
      }
    } catch (InterruptedIOException | ClosedChannelException | VolumeException e) {
      storage.context().log().debug("snapshots are scrubbed later: " + e);
    } finally {
      nextLook =
          Deadline.after(Collections.min(List.of(Scrub.interval(storage), MAX_LOOK_INTERVAL)));
      turn.release();
    }
  }

  private boolean isHere(VolumeRecord snapshot) {
    return snapshot.copies().primary().equals(storage.self());
  }

  /** Empty if the file is whole. */
  private String damageOf(VolumeRecord snapshot)
      throws InterruptedIOException, ClosedChannelException {
    Pace pace = new Pace();
    try {
      new SnapshotFiles(storage.files())
          .content(snapshot)
          .readInto(
              (_, _) -> {
                if (closed) {
                  throw new InterruptedIOException("the node has stopped serving volumes");
                }
                pace.pause();
              });
      return "";
    } catch (InterruptedIOException | ClosedChannelException e) {
      throw e;
    } catch (IOException | VolumeException e) {
      return Wire.textOf(e);
    }
  }

  private void store(VolumeRecord snapshot, String lost) {
    Instant now = storage.clock().instant();
    var _ =
        storage
            .snapshots()
            .update(
                snapshot,
                it ->
                    isHere(it) ? it.withDamage(damage -> damage.withLost(lost).scrubbed(now)) : it);
  }

  void close() {
    closed = true;
  }
}
