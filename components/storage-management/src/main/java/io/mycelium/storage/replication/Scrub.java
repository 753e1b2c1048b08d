package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.storage.volume.Checksums;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Damage;
import io.mycelium.storage.volume.ScrubPosition;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Checks and repairs a primary's current copies, and then compares them. A regular scrub is slow,
 * and waits for those of the node's other volumes; one that was requested is not.
 */
final class Scrub {
  private static final Duration INTERVAL = Duration.ofDays(7);
  private static final Duration RETRY = Duration.ofMinutes(1);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);

  /** A use of the two files of a comparison. */
  interface Comparison<T> {
    T run(Rebuild files) throws IOException, InterruptedException;
  }

  /** Learns how far a scrub has come, and may hold it up or end it. */
  interface Observer {
    void at(double fraction, String message) throws IOException, InterruptedException;
  }

  private final Storage storage;
  private final Primary primary;
  private final VolumeRecord volume;
  private final Semaphore turn;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private final AtomicBoolean isRequested = new AtomicBoolean();

  /** The leaving nodes that the staying copies were found not to need. */
  private final Set<NodeId> unneeded = ConcurrentHashMap.newKeySet();

  private volatile Deadline due;
  private volatile Deadline retry = Deadline.now();

  /** The turn is shared by the slow scrubs of a node. */
  Scrub(Storage storage, Primary primary, Semaphore turn) {
    this.storage = storage;
    this.primary = primary;
    this.volume = primary.volume();
    this.turn = turn;
    this.due = Deadline.after(timeLeft(storage, volume));
    isRequested.set(!volume.copies().damage().lost().isEmpty());
  }

  static Duration interval(Storage storage) {
    return storage.context().configuration().duration("scrub-interval", INTERVAL);
  }

  /** The time until the next scrub; zero if it is due, or blocks are lost. */
  static Duration timeLeft(Storage storage, VolumeRecord volume) {
    Damage damage = volume.copies().damage();
    Duration age = Duration.between(damage.scrubbedAt(), storage.clock().instant()).abs();
    Duration left = interval(storage).minus(age);
    return left.isNegative() || !damage.lost().isEmpty() ? Duration.ZERO : left;
  }

  /** Makes a scrub due. */
  void request() {
    retry = Deadline.now();
    isRequested.set(true);
  }

  boolean isPending() {
    return isRunning.get() || isRequested.get();
  }

  /** Whether the staying copies were scrubbed since the node began to leave. */
  boolean hasCleared(NodeId node) {
    return unneeded.contains(node);
  }

  /** Starts a scrub that is due; never waits. */
  void check() {
    Copies copies = known();
    unneeded.retainAll(copies.leaving());
    if (!retry.isOver() || !isRunning.compareAndSet(false, true)) {
      return;
    }
    if (isRequested.getAndSet(false) || !unneeded.containsAll(replaced(copies))) {
      storage.context().executor().execute(() -> runInBackground(false));
    } else if (due.isOver() && turn.tryAcquire()) {
      storage.context().executor().execute(() -> runInBackground(true));
    } else {
      isRunning.set(false);
    }
  }

  private Copies known() {
    return storage.volumes().known(volume.name()).orElse(volume).copies();
  }

  /** The other nodes that are leaving, once all that stay have their copies. */
  private List<NodeId> replaced(Copies copies) {
    return copies.leaving().stream()
        .filter(node -> !node.equals(storage.self()))
        .filter(_ -> copies.staying().stream().allMatch(primary::isEqual))
        .toList();
  }

  private void runInBackground(boolean isSlow) {
    try {
      Pace pace = new Pace();
      var _ =
          run(
              isSlow,
              (_, _) -> {
                if (isSlow && !isRequested.get() && known().leaving().isEmpty()) {
                  pace.pause();
                }
              });
    } catch (IOException | InterruptedException | VolumeException e) {
      retry = isRequested.get() ? Deadline.now() : Deadline.after(RETRY);
      isRequested.compareAndSet(false, !isSlow);
    } finally {
      if (isSlow) {
        turn.release();
      }
      isRunning.set(false);
    }
  }

  /** Returns the nodes whose copies it has compared, this one first. */
  List<NodeId> run(Observer observer) throws IOException, InterruptedException {
    return run(false, observer);
  }

  private List<NodeId> run(boolean isSlow, Observer observer)
      throws IOException, InterruptedException {
    List<NodeId> replaced = replaced(known());
    Map<NodeId, Link> links = primary.currentLinks();
    mend(isSlow && replaced.isEmpty(), observer);
    List<NodeId> compared = new ArrayList<>(List.of(storage.self()));
    String difference = "";
    for (var copy : links.entrySet()) {
      NodeId node = copy.getKey();
      if (primary.isEqual(node)) {
        String found = compare(node, copy.getValue(), observer);
        difference = found.isEmpty() ? difference : found;
        compared.add(node);
      }
    }
    store(difference, compared);
    Instant now = storage.clock().instant();
    primary.settle(it -> it.with(primary.repairs().reportedIn(it, now).scrubbed(now)));
    due = Deadline.after(interval(storage));
    if (compared.containsAll(known().staying())) {
      unneeded.addAll(replaced);
    }
    return compared;
  }

  private void mend(boolean resumes, Observer observer) throws IOException, InterruptedException {
    ScrubPosition position = new ScrubPosition(storage.files(), volume.id());
    long start = resumes ? position.load() : 0;
    primary.disk().complete();
    primary.repairs().beginScrub();
    for (long offset = start; offset < volume.sizeBytes(); offset += Sizes.MIB) {
      try (Registration _ = primary.ranges().lock(offset, Sizes.MIB)) {
        var _ = primary.repairs().mendAll(offset, Sizes.MIB);
      }
      if (offset % Checksums.REGION_BYTES == 0) {
        if (resumes && offset > start) {
          position.store(offset);
        }
        observer.at((double) offset / volume.sizeBytes(), "checking the blocks");
      }
    }
    position.delete();
    if (start == 0) {
      primary.repairs().endScrub();
    }
  }

  /** Says how a node's copy differs; empty if it does not. */
  private String compare(NodeId node, Link link, Observer observer)
      throws IOException, InterruptedException {
    Rebuild.Progress done =
        bytes -> observer.at((double) bytes / volume.sizeBytes(), "comparing the copy on " + node);
    LongSummaryStatistics blocks =
        comparing(
            node, link, it -> it.differences(volume.sizeBytes(), primary.repairs()::mendAll, done));
    if (blocks.getCount() == 0) {
      return "";
    }
    String difference =
        "the copies on %s and %s differ in %d blocks of 1 MiB, first at byte %d; choose one with 'mycelium volume recover'"
            .formatted(storage.self(), node, blocks.getCount(), blocks.getMin());
    storage.context().log().warn("volume %s: %s".formatted(volume.name(), difference));
    return difference;
  }

  private void store(String difference, List<NodeId> compared)
      throws IOException, InterruptedException {
    Copies known = known();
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
