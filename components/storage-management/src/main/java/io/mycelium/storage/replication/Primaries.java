package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Copies;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/** Starts the epochs of the volumes that this node serves, and takes over those of lost nodes. */
final class Primaries {
  /** How long a primary whose node is up may take to connect. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Longer than that, so that another copy takes over from one that can't start. */
  private static final Duration RETRY = Duration.ofSeconds(8);

  private record Orphan(long epoch, Deadline due) {}

  private final Storage storage;
  private final LocalCopies copies;
  private final Duration replaceAfter;
  private final Map<String, Clients> served = new ConcurrentHashMap<>();
  private final Map<String, Orphan> orphans = new ConcurrentHashMap<>();
  private final Map<String, Deadline> failed = new ConcurrentHashMap<>();
  private final Set<String> starting = ConcurrentHashMap.newKeySet();
  private final Deadline headStart;
  private volatile boolean closed;

  Primaries(Storage storage, LocalCopies copies, Duration replaceAfter) throws IOException {
    this.headStart = Reboots.headStart(storage.context());
    this.storage = storage;
    this.copies = copies;
    this.replaceAfter = replaceAfter;
  }

  /** The clients of a volume whose primary is this node; starts an epoch if none is open. */
  Clients of(String name) throws InterruptedException {
    VolumeRecord volume = storage.volume(name).requireReady();
    if (!volume.copies().primary().equals(storage.self())) {
      throw Wire.unavailable("volume %s has moved to another node".formatted(name));
    }
    return start(volume);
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
    if (!headStart.isOver() && seen.copies().current().size() > 1) {
      throw Wire.unavailable(
          "node %s has rebooted, and waits for another copy to take over"
              .formatted(storage.self()));
    }
    var _ = storage.files().existing(seen);
    storage.files().grow(seen.id(), seen.sizeBytes());
    VolumeRecord volume = storage.volumes().update(seen, it -> nextEpoch(it, seen));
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

  private VolumeRecord nextEpoch(VolumeRecord stored, VolumeRecord seen) {
    if (stored.copies().epoch() != seen.copies().epoch()) {
      throw Wire.unavailable("volume %s is changing its primary".formatted(seen.name()));
    }
    return stored.with(stored.copies().servedBy(storage.self()));
  }

  private Clients open(VolumeRecord volume) throws IOException, InterruptedException {
    ExecutorService executor = storage.context().executor();
    Copies all = volume.copies();
    Link local =
        Link.over(copies.open(volume.name(), volume.id(), storage.self(), all.epoch()), executor);
    Primary primary = new Primary(storage.volumes(), volume, local);
    List<CopyKeeper> current = new ArrayList<>();
    for (NodeId node : all.nodes()) {
      if (!node.equals(storage.self())) {
        CopyKeeper keeper = new CopyKeeper(storage, primary, node, replaceAfter);
        executor.execute(keeper);
        if (all.current().contains(node)) {
          current.add(keeper);
        }
      }
    }
    return new Clients(storage, primary, current);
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
        storage.context().executor().execute(() -> startInBackground(volume));
      }
    }
  }

  private boolean isDue(VolumeRecord volume) {
    NodeId primary = volume.copies().primary();
    if (primary.equals(storage.self())) {
      orphans.remove(volume.id());
      return volume.ready()
          && (volume.isReplicated() || volume.claim().state() == Claim.State.CONNECTED);
    }
    if (!volume.copies().current().contains(storage.self()) || copies.isConnected(volume)) {
      orphans.remove(volume.id());
      return false;
    }
    long epoch = volume.copies().epoch();
    Orphan orphan =
        orphans.merge(
            volume.id(),
            new Orphan(epoch, Deadline.after(PATIENCE)),
            (known, fresh) -> known.epoch() == epoch ? known : fresh);
    // A node that can't reach a member may be the one that is cut off.
    return !storage.isMember(primary) || (storage.isUp(primary) && orphan.due().isOver());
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

  void close() {
    closed = true;
    for (Clients clients : served.values()) {
      clients.primary().close("its node has stopped serving volumes");
      clients.check();
    }
  }
}
