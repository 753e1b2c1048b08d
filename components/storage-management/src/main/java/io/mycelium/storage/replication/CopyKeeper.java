package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Keeps one other copy of a primary's volume: connects it, rebuilds it, or replaces its node. */
final class CopyKeeper implements Runnable {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration REBUILD_RETRY = Duration.ofSeconds(5);
  private static final Duration NOTE_INTERVAL = Duration.ofSeconds(10);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final Duration REPLACE_AFTER = Duration.ofMinutes(5);

  private final Storage storage;
  private final Peers peers;
  private final Primary primary;
  private final VolumeRecord volume;
  private final Duration replaceAfter;
  private final CountDownLatch tried = new CountDownLatch(1);
  private NodeId node;
  private Deadline replacement;
  private Deadline nextNote = Deadline.after(Duration.ZERO);
  private String noted = "";

  CopyKeeper(Storage storage, Primary primary, NodeId node, Duration replaceAfter) {
    this.storage = storage;
    this.peers = new Peers(storage);
    this.primary = primary;
    this.volume = primary.volume();
    this.node = node;
    this.replaceAfter = replaceAfter;
    this.replacement = Deadline.after(replaceAfter);
  }

  static Duration replaceAfter(Storage storage) {
    return storage.context().configuration().duration("replace-after", REPLACE_AFTER);
  }

  /** A write before this has returned would put the copy out of date without need. */
  void awaitFirstAttempt() throws InterruptedException {
    var _ = tried.await(ANSWER_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void run() {
    try {
      while (primary.isOpen()) {
        try {
          connectAndKeep();
        } catch (IOException | VolumeException e) {
          tried.countDown();
          primary.markStale(node, Wire.textOf(e));
          note(Primary.lossOf(node, Wire.textOf(e)));
          replaceIfDue();
        }
        Deadline.pause(RETRY);
      }
    } catch (IOException | InterruptedException e) {
      // The epoch is over, or the slot unloads.
    } finally {
      tried.countDown();
      primary.close("its replication has stopped");
    }
  }

  /** Returns when a current copy has lost its link. */
  private void connectAndKeep() throws IOException, InterruptedException {
    ByteChannel stream = peers.open(node, Peers.COPY, Peers.naming(volume), Peers.NO_TIMEOUT);
    try (stream) {
      try (var _ = storage.context().timers().after(ANSWER_LIMIT, () -> Wire.close(stream))) {
        var _ = Wire.receive(stream);
      }
      Link link = Link.over(stream, storage.context().executor());
      primary.join(node, link);
      tried.countDown();
      String note =
          "the copy on %s is up to date; %d bytes were moved".formatted(node, rebuild(link));
      primary.markCurrent(node, link, note);
      noted = note;
      link.awaitClosed();
      replacement = Deadline.after(replaceAfter);
    }
  }

  private long rebuild(Link link) throws IOException, InterruptedException {
    nextNote = Deadline.after(RETRY.multipliedBy(2));
    try (FileChannel file = FileChannel.open(storage.files().of(volume.id()));
        ByteChannel digests = peers.open(node, Peers.DIGESTS, Peers.naming(volume), ANSWER_LIMIT)) {
      var _ = Wire.receive(digests);
      return new Rebuild(new Digests(file), digests, link, primary.ranges())
          .run(
              volume.sizeBytes(),
              done ->
                  note(
                      "rebuilding the copy on %s: %d %%"
                          .formatted(node, 100 * done / volume.sizeBytes())));
    } catch (IOException e) {
      // A full disk would otherwise have the whole volume read again every second.
      link.close(Wire.textOf(e));
      primary.markStale(node, link.whyClosed());
      Deadline.pause(REBUILD_RETRY);
      throw new IOException(link.whyClosed(), e);
    }
  }

  private void note(String text) {
    if (!text.equals(noted) && nextNote.isOver()) {
      nextNote = Deadline.after(NOTE_INTERVAL);
      try {
        primary.update(it -> it.with(it.copies().noting(text)));
        noted = text;
      } catch (VolumeException e) {
        storage.context().log().debug("volume %s: %s".formatted(volume.name(), text));
      }
    }
  }

  private void replaceIfDue() throws IOException, InterruptedException {
    if (!replacement.isOver()) {
      return;
    }
    replacement = Deadline.after(NOTE_INTERVAL);
    // Two keepers must not choose the same node.
    synchronized (primary.placement()) {
      List<NodeId> taken = storage.volumes().known(volume.name()).orElse(volume).copies().nodes();
      NodeId next = peers.withRoom(volume.name(), volume.sizeBytes(), taken).orElse(null);
      if (next == null) {
        return;
      }
      NodeId lost = node;
      primary.settle(it -> it.replacing(lost, next));
      node = next;
      replacement = Deadline.after(replaceAfter);
      try {
        storage.trash().add(lost, volume.id());
      } catch (VolumeException e) {
        storage.context().log().error("%s stays on node %s".formatted(volume.id(), lost), e);
      }
    }
  }
}
