package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Damage;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The background work of one primary: a keeper for each other copy, moves, labels, scrubs and
 * reports.
 */
final class Keepers {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

  private final Storage storage;
  private final Primary primary;
  private final Scrub scrub;
  private final Map<NodeId, CopyKeeper> keepers = new ConcurrentHashMap<>();
  private final AtomicBoolean isBusy = new AtomicBoolean();
  private volatile Deadline nextReport = Deadline.now();
  private final AtomicBoolean isReporting = new AtomicBoolean();

  Keepers(Storage storage, Primary primary, Semaphore scrubTurn) {
    this.storage = storage;
    this.primary = primary;
    this.scrub = new Scrub(storage, primary, scrubTurn);
  }

  Scrub scrub() {
    return scrub;
  }

  /** Before this has returned, a newer copy may be unseen, and a write would make it stale. */
  void awaitFirstAttempts() throws InterruptedException {
    for (var keeper : keepers.entrySet()) {
      if (primary.isCurrent(keeper.getKey())) {
        keeper.getValue().awaitFirstAttempt();
      }
    }
  }

  /** Whether clients can be admitted without a wait. */
  boolean haveTried() {
    return keepers.entrySet().stream()
        .allMatch(it -> !primary.isCurrent(it.getKey()) || it.getValue().hasTried());
  }

  /** Starts what is due; never waits. */
  void check() {
    if (!primary.isOpen()) {
      return;
    }
    Copies copies = known();
    for (NodeId node : copies.nodes()) {
      if (!node.equals(storage.self()) && !keepers.containsKey(node)) {
        CopyKeeper keeper = new CopyKeeper(storage, primary, scrub, node);
        if (keepers.putIfAbsent(node, keeper) == null) {
          storage.context().executor().execute(() -> keep(node, keeper));
        }
      }
    }
    if (haveTried()) {
      scrub.check();
    }
    if (nextReport.isOver()
        && !reported(copies).equals(copies)
        && isReporting.compareAndSet(false, true)) {
      storage.context().executor().execute(this::report);
    }
    if ((primary.isDueForCleaning()
            || primary.isDueForFloor(copies)
            || departing(copies).isPresent())
        && isBusy.compareAndSet(false, true)) {
      storage.context().executor().execute(this::tidy);
    }
  }

  private Copies known() {
    return storage.volumes().known(primary.volume().name()).orElse(primary.volume()).copies();
  }

  private Copies reported(Copies copies) {
    return copies.with(primary.repairs().reportedIn(copies, storage.clock().instant()));
  }

  private void report() {
    try {
      primary.settle(this::reported);
      Damage damage = known().damage();
      if (!damage.text().isEmpty()) {
        storage
            .context()
            .log()
            .warn("volume %s: %s".formatted(primary.volume().name(), damage.text()));
      }
    } catch (IOException | InterruptedException e) {
      // The epoch is over, and the next one finds what is still damaged.
    } finally {
      nextReport = Deadline.after(REPORT_INTERVAL);
      isReporting.set(false);
    }
  }

  private void keep(NodeId node, CopyKeeper keeper) {
    try {
      keeper.run();
    } finally {
      keepers.remove(node);
    }
  }

  /**
   * A leaving node whose copy is not needed. While copies differ, each may be the good one, and
   * before a scrub the staying ones may have damage that nobody has seen.
   */
  private Optional<NodeId> departing(Copies copies) {
    boolean areEqual = copies.staying().stream().allMatch(primary::isEqual);
    boolean isReplaced = areEqual && copies.notes().difference().isEmpty() && !scrub.isPending();
    return copies.leaving().stream()
        .filter(
            node ->
                copies.current().contains(node)
                    ? isReplaced && (node.equals(storage.self()) || scrub.hasCleared(node))
                    : !areEqual || scrub.hasCleared(node))
        .findFirst();
  }

  private void tidy() {
    try {
      if (primary.isDueForCleaning()) {
        primary.clean();
      }
      if (primary.isDueForFloor(known())) {
        primary.settle(primary::withFloor);
      }
      Optional<NodeId> departing = departing(known());
      if (departing.isPresent()) {
        depart(departing.get());
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      primary.close(Wire.textOf(e));
    } finally {
      isBusy.set(false);
    }
  }

  private void depart(NodeId node) throws IOException, InterruptedException {
    if (node.equals(storage.self())) {
      primary.settle(
          it ->
              it.leaving().contains(node) && it.current().containsAll(it.staying())
                  ? it.servedBy(it.staying().getFirst())
                  : it);
      return;
    }
    primary.markStale(node, "it is moving");
    String note = "a copy has moved or was given up";
    primary.settle(it -> it.leaving().contains(node) ? it.without(node).noting(note) : it);
    discard(storage, node, primary.volume());
  }

  /** Has a node delete its file, once the record no longer lists it. */
  static void discard(Storage storage, NodeId node, VolumeRecord volume) {
    try {
      storage.trash(node).add(volume.id());
    } catch (VolumeException e) {
      storage.context().log().error("%s stays on node %s".formatted(volume.id(), node), e);
    }
  }
}
