package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.History;
import io.mycelium.storage.volume.Label;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/** Starts the epochs of the volumes that this node serves, and takes over those of lost nodes. */
final class Primaries {
  /** How long a primary whose node is up may take to connect. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Longer than that, so that another copy takes over from one that can't start. */
  private static final Duration RETRY = Duration.ofSeconds(8);

  private static final Duration CLEANING_LIMIT = Duration.ofSeconds(1);
  private static final int MAX_DOUBLINGS = 6;

  private record Orphan(long epoch, Deadline due) {}

  private final Storage storage;
  private final LocalCopies copies;
  private final Map<String, Clients> served = new ConcurrentHashMap<>();
  private final Map<String, Orphan> orphans = new ConcurrentHashMap<>();
  private final Map<String, Integer> takeovers = new ConcurrentHashMap<>();
  private final Map<String, Deadline> failed = new ConcurrentHashMap<>();
  private final Set<String> starting = ConcurrentHashMap.newKeySet();
  private final Semaphore scrubTurn;
  private final Deadline headStart;
  private volatile boolean closed;

  Primaries(Storage storage, LocalCopies copies, Deadline headStart, Semaphore scrubTurn) {
    var _ = CopyKeeper.replaceAfter(storage);
    var _ = Scrub.interval(storage);
    this.headStart = headStart;
    this.storage = storage;
    this.copies = copies;
    this.scrubTurn = scrubTurn;
  }

  /** The clients of a volume whose primary is this node; starts an epoch if none is open. */
  Clients of(String name) throws InterruptedException {
    VolumeRecord volume = storage.volume(name).requireReady();
    if (!volume.copies().primary().equals(storage.self())) {
      throw Wire.unavailable("volume %s has moved to another node".formatted(name));
    }
    return start(volume);
  }

  /** Whether an epoch is open here, and connected to a node's copy. */
  boolean isLinked(VolumeRecord volume, NodeId node) {
    Clients clients = served.get(volume.id());
    return clients != null && clients.primary().isOpen() && clients.primary().isLinked(node);
  }

  private synchronized Clients start(VolumeRecord seen) throws InterruptedException {
    Clients running = served.get(seen.id());
    if (running != null) {
      running.primary().check(storage::isMember);
      running.check();
      if (running.primary().isOpen()) {
        return running;
      }
    }
    if (closed) {
      throw Wire.unavailable("node %s has stopped serving volumes".formatted(storage.self()));
    }
    if (seen.isAttachedDirectly()) {
      seen.claim().requireFree(seen.name());
    }
    Label label = usable(seen);
    if (!headStart.isOver()
        && seen.copies().current().size() > 1
        && (!label.isClean() || label.generation() == 0)) {
      throw Wire.unavailable(
          "node %s has rebooted, and waits for another copy to take over"
              .formatted(storage.self()));
    }
    VolumeRecord volume = storage.volumes().update(seen, it -> nextEpoch(it, seen, label));
    try {
      Clients clients = open(volume);
      served.put(volume.id(), clients);
      if (closed) {
        close();
      }
      return clients;
    } catch (IOException e) {
      throw Wire.unavailable(
          "volume %s can't be opened: %s".formatted(seen.name(), e.getMessage()));
    }
  }

  /** A primary that can't use its file says so in the record, and another copy takes over. */
  private Label usable(VolumeRecord seen) {
    try {
      return storage.files().usable(seen);
    } catch (VolumeException e) {
      Copies failing = seen.copies().failing(Wire.textOf(e));
      if (failing.primary().equals(storage.self()) && !failing.equals(seen.copies())) {
        var _ =
            storage
                .volumes()
                .update(seen, it -> it.copies().equals(seen.copies()) ? it.with(failing) : it);
      }
      throw e;
    }
  }

  /** A restored record learns here of the branch and the size that came after its backup. */
  private VolumeRecord nextEpoch(VolumeRecord stored, VolumeRecord seen, Label label) {
    Copies copies = stored.copies();
    if (copies.epoch() != seen.copies().epoch()) {
      throw Wire.unavailable("volume %s is changing its primary".formatted(seen.name()));
    }
    History history = copies.history().branching(label.branch(), label.generation());
    return stored
        .withSize(Math.max(stored.sizeBytes(), label.sizeBytes()))
        .with(copies.servedBy(storage.self()).with(history));
  }

  private Clients open(VolumeRecord volume) throws IOException, InterruptedException {
    OpenCopy opened =
        copies.open(volume.name(), volume.id(), storage.self(), volume.copies().epoch(), 0);
    Primary primary =
        new Primary(storage.volumes(), volume, opened.link(), opened.disk(), opened.label());
    Keepers keepers = new Keepers(storage, primary, scrubTurn);
    keepers.check();
    return new Clients(storage, primary, keepers);
  }

  /** Does what is due; never waits. */
  void check() {
    served.forEach(
        (id, clients) -> {
          boolean wasOpen = clients.primary().isOpen();
          clients.primary().check(storage::isMember);
          clients.check();
          if (!wasOpen) {
            clients.primary().close("its epoch is over");
            served.remove(id, clients);
          }
        });
    failed.values().removeIf(Deadline::isOver);
    for (VolumeRecord volume : storage.volumes().known()) {
      String id = volume.id();
      if (isDue(volume) && !served.containsKey(id) && !failed.containsKey(id) && starting.add(id)) {
        if (!volume.copies().primary().equals(storage.self())) {
          takeovers.merge(id, 1, (count, one) -> Math.min(count + one, MAX_DOUBLINGS));
        }
        storage.context().executor().execute(() -> startInBackground(volume));
      }
    }
  }

  private boolean isDue(VolumeRecord volume) {
    NodeId primary = volume.copies().primary();
    if (primary.equals(storage.self())) {
      orphans.remove(volume.id());
      return volume.ready()
          && (volume.isReplicated()
              || volume.claim().state() == Claim.State.CONNECTED
              || !volume.copies().notes().fault().isEmpty()
              || (!volume.isAttachedDirectly() && Scrub.timeLeft(storage, volume).isZero()));
    }
    if (!volume.copies().current().contains(storage.self()) || copies.isConnected(volume)) {
      orphans.remove(volume.id());
      takeovers.remove(volume.id());
      return false;
    }
    // Two idle copies that can't reach each other would otherwise take turns every few seconds.
    Duration patience = PATIENCE.multipliedBy(1L << takeovers.getOrDefault(volume.id(), 0));
    long epoch = volume.copies().epoch();
    Orphan orphan =
        orphans.merge(
            volume.id(),
            new Orphan(epoch, Deadline.after(patience)),
            (known, fresh) -> known.epoch() == epoch ? known : fresh);
    // A node that can't reach a member may be the one that is cut off.
    return !storage.isMember(primary)
        || !volume.copies().notes().fault().isEmpty()
        || (storage.isUp(primary) && orphan.due().isOver());
  }

  private void startInBackground(VolumeRecord volume) {
    try {
      var _ = start(volume);
    } catch (VolumeException | InterruptedException e) {
      failed.put(volume.id(), Deadline.after(RETRY));
      storage.context().log().warn("volume %s: %s".formatted(volume.name(), Wire.textOf(e)));
    } finally {
      starting.remove(volume.id());
    }
  }

  /** Labels what was written last, if that is quick, and ends all epochs. */
  void cleanAndClose() {
    closed = true;
    var _ = Thread.interrupted();
    List<Callable<Boolean>> cleanings = new ArrayList<>();
    for (Clients clients : served.values()) {
      cleanings.add(
          () -> {
            clients.primary().clean();
            return true;
          });
    }
    try {
      Deadline limit = Deadline.after(CLEANING_LIMIT);
      List<Future<Boolean>> all =
          cleanings.stream().map(storage.context().executor()::submit).toList();
      while (!all.stream().allMatch(Future::isDone) && !limit.isOver()) {
        Deadline.pause(CLEANING_LIMIT.dividedBy(100));
      }
    } catch (InterruptedException | RejectedExecutionException e) {
      storage.context().log().debug("the next epoch compares the copies: " + e);
    } finally {
      close();
    }
  }

  private void close() {
    closed = true;
    for (Clients clients : served.values()) {
      clients.primary().close("its node has stopped serving volumes");
      clients.check();
    }
  }
}
