package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/** Compares a primary's current copies, regularly and on request, and records a difference. */
final class Scrub {
  private static final Duration INTERVAL = Duration.ofDays(7);
  private static final Duration RETRY = Duration.ofMinutes(1);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  /** A use of the two files of a comparison. */
  interface Comparison<T> {
    T run(Rebuild files) throws IOException, InterruptedException;
  }

  private final Storage storage;
  private final Primary primary;
  private final VolumeRecord volume;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private volatile Deadline due;

  Scrub(Storage storage, Primary primary) {
    this.storage = storage;
    this.primary = primary;
    this.volume = primary.volume();
    this.due = Deadline.after(interval(storage));
  }

  static Duration interval(Storage storage) {
    return storage.context().configuration().duration("scrub-interval", INTERVAL);
  }

  /** Makes a comparison due. */
  void request() {
    due = Deadline.after(Duration.ZERO);
  }

  boolean isPending() {
    return isRunning.get() || due.isOver();
  }

  /** Starts a comparison that is due; never waits. */
  void check() {
    if (due.isOver() && isRunning.compareAndSet(false, true)) {
      due = Deadline.after(interval(storage));
      storage.context().executor().execute(this::runInBackground);
    }
  }

  private void runInBackground() {
    try {
      var _ = run((_, _) -> {});
    } catch (IOException | InterruptedException | VolumeException e) {
      due = due.isOver() ? due : Deadline.after(RETRY);
    } finally {
      isRunning.set(false);
    }
  }

  /** Returns the nodes whose copies it has compared, this one first. */
  List<NodeId> run(BiConsumer<Double, String> progress) throws IOException, InterruptedException {
    List<NodeId> compared = new ArrayList<>(List.of(storage.self()));
    String difference = "";
    for (var copy : primary.currentLinks().entrySet()) {
      NodeId node = copy.getKey();
      if (primary.isEqual(node)) {
        String message = "comparing the copy on " + node;
        LongConsumer done = bytes -> progress.accept((double) bytes / volume.sizeBytes(), message);
        LongSummaryStatistics blocks =
            comparing(node, copy.getValue(), it -> it.differences(volume.sizeBytes(), done));
        compared.add(node);
        if (blocks.getCount() > 0) {
          difference =
              "the copies on %s and %s differ in %d blocks of 1 MiB, first at byte %d; choose one with 'mycelium volume recover'"
                  .formatted(storage.self(), node, blocks.getCount(), blocks.getMin());
          storage.context().log().warn("volume %s: %s".formatted(volume.name(), difference));
        }
      }
    }
    store(difference, compared);
    return compared;
  }

  private void store(String difference, List<NodeId> compared)
      throws IOException, InterruptedException {
    Copies known = storage.volumes().known(volume.name()).orElse(volume).copies();
    if (!difference.equals(known.notes().difference())
        && (!difference.isEmpty() || compared.containsAll(known.nodes()))) {
      primary.settle(it -> it.differing(difference));
    }
  }

  /** Opens the local file, and the digests of a node's file. */
  <T> T comparing(NodeId node, Link link, Comparison<T> comparison)
      throws IOException, InterruptedException {
    try (FileChannel file = FileChannel.open(storage.files().of(volume.id()));
        ByteChannel digests =
            new Peers(storage).open(node, Peers.DIGESTS, Peers.naming(volume), ANSWER_LIMIT)) {
      var _ = Wire.receive(digests);
      return comparison.run(new Rebuild(new Digests(file), digests, link, primary.ranges()));
    }
  }
}
