package io.mycelium.storage.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.storage.volume.Blocks;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The resident that serves volumes on this node, and what other operations need of it. */
public final class ReplicationManager {
  private static final Duration TICK = Duration.ofMillis(200);

  /** How long a resident that was just added gets to start. */
  private static final Duration START_LIMIT = Duration.ofSeconds(5);

  /** How long a new volume waits for its copies; a large one gets them afterwards. */
  private static final Duration COPY_LIMIT = Duration.ofSeconds(30);

  private static final String REMEDY =
      "see 'mycelium describe resident storage'; if there is none, 'mycelium volume create' adds it";

  private final Storage storage;
  private final ComponentContext context;
  private final Peers peers;
  private final FileExports exports;
  private final Trash trash;
  private final AtomicBoolean taken = new AtomicBoolean();
  private volatile @Nullable Primaries primaries;
  private volatile @Nullable LocalCopies localCopies;

  /** Serves nothing until {@link #serve} is called. */
  public ReplicationManager(Storage storage) {
    this.storage = storage;
    this.context = storage.context();
    this.peers = new Peers(storage);
    this.exports = new FileExports(context);
    this.trash = new Trash(storage);
  }

  public Trash trash() {
    return trash;
  }

  /** Takes over the attached volumes of the previous version; call it every few seconds. */
  public void adopt() {
    exports.adopt();
  }

  /** Serves until the task is cancelled. */
  public void serve(TaskContext task) throws IOException, InterruptedException {
    if (!taken.compareAndSet(false, true)) {
      throw Wire.unavailable("another task serves volumes on this node; keep one resident for it");
    }
    Sockets sockets = Sockets.of(context);
    try {
      sockets.create();
      StorageDaemon daemon = StorageDaemon.start(context, task.task(), sockets);
      try {
        serve(task, sockets, daemon);
      } finally {
        // A cancelled task is interrupted, and the daemon must still end before the next starts.
        var _ = Thread.interrupted();
        daemon.stop();
        sockets.clear();
      }
    } finally {
      taken.set(false);
    }
  }

  private void serve(TaskContext task, Sockets sockets, StorageDaemon daemon)
      throws IOException, InterruptedException {
    Deadline headStart = Reboots.headStart(storage);
    LocalCopies copies = new LocalCopies(storage, daemon, headStart);
    Semaphore scrubTurn = new Semaphore(1);
    Primaries served = new Primaries(storage, copies, headStart, scrubTurn);
    SnapshotScrub snapshots = new SnapshotScrub(storage, scrubTurn);
    Gateway gateway = new Gateway(storage, served, sockets);
    try (Registration _ = storage.volumes().watch();
        Registration _ =
            context
                .messaging()
                .onStream(Peers.NO_TIMEOUT, new PeerStreams(storage, copies, served));
        Registration _ = context.timers().every(TICK.multipliedBy(5), () -> sweep(copies))) {
      primaries = served;
      localCopies = copies;
      context.executor().execute(this::register);
      context.executor().execute(gateway::accept);
      task.progress(0, "serves volumes on " + sockets.gateway());
      while (!task.awaitCancelled(TICK)) {
        daemon.check();
        copies.check();
        snapshots.check();
        served.check();
        gateway.check();
      }
    } finally {
      primaries = null;
      localCopies = null;
      snapshots.close();
      gateway.close();
      served.cleanAndClose();
      copies.close();
    }
  }

  private void register() {
    try {
      if (!storage.servers().load().contains(storage.self().value())) {
        storage.servers().add(storage.self().value());
      }
    } catch (VolumeException e) {
      context.log().debug("this node is listed as a server later: " + e.getMessage());
    }
  }

  private void sweep(LocalCopies copies) {
    try {
      copies.sweep();
    } catch (IOException | InterruptedException | VolumeException e) {
      context.log().warn("a copy stays open: " + Wire.textOf(e));
    }
  }

  /** Where NBD clients on this node find a volume. */
  public Map<String, String> address(String name) throws InterruptedException {
    var _ = storage.volume(name);
    String socket = socket().toString();
    String encoded = URLEncoder.encode(socket, UTF_8).replace("+", "%20").replace("%2F", "/");
    return Map.of(
        "name", name, "socket", socket, "uri", "nbd+unix:///%s?socket=%s".formatted(name, encoded));
  }

  /** The path of this node's NBD socket; throws if nothing serves it. */
  private Path socket() throws InterruptedException {
    Sockets sockets = Sockets.of(context);
    for (Deadline limit = Deadline.after(START_LIMIT);
        !sockets.hasGateway();
        Deadline.pause(TICK)) {
      if (limit.isOver()) {
        throw Wire.unavailable("node %s serves no volumes; %s".formatted(storage.self(), REMEDY));
      }
    }
    return sockets.gateway();
  }

  /** The node for the first copy of a volume: this one, unless only another can take it. */
  public NodeId firstNode(String name, long sizeBytes) {
    boolean fits = storage.files().freeBytes() >= sizeBytes && Sockets.of(context).hasGateway();
    return fits
        ? storage.self()
        : peers.withRoom(name, sizeBytes, List.of(storage.self())).orElse(storage.self());
  }

  /** The other nodes of a volume whose first copy is here; throws if there are too few. */
  public List<NodeId> otherNodes(String name, long sizeBytes, int replicas)
      throws InterruptedException {
    if (replicas > 1) {
      var _ = socket();
    }
    List<NodeId> nodes = new ArrayList<>(List.of(storage.self()));
    Deadline limit = Deadline.after(START_LIMIT);
    while (nodes.size() < replicas) {
      Optional<NodeId> next = peers.withRoom(name, sizeBytes, nodes);
      if (next.isPresent()) {
        nodes.add(next.get());
      } else if (limit.isOver() || context.members().all().size() < replicas) {
        throw new VolumeException(
            Reason.NO_SPACE,
            "%d replicas need as many nodes that serve volumes and have room for %s, and only %d were found; ask for fewer, or %s"
                .formatted(replicas, Sizes.text(sizeBytes), nodes.size(), REMEDY));
      } else {
        Deadline.pause(TICK);
      }
    }
    return List.copyOf(nodes.subList(1, nodes.size()));
  }

  /** Throws if the node of another copy is known to lack room for more bytes. */
  public void requireRoom(VolumeRecord volume, long moreBytes) {
    for (NodeId node : volume.copies().nodes()) {
      long free = node.equals(storage.self()) ? -1 : peers.freeBytes(node);
      if (free >= 0 && free < moreBytes) {
        throw new VolumeException(
            Reason.NO_SPACE,
            "node %s has a copy of %s and room for %s more, not %s; delete volumes or snapshots there"
                .formatted(node, volume.name(), Sizes.text(free), Sizes.text(moreBytes)));
      }
    }
  }

  /** The record once all copies are current, or after a while. */
  public VolumeRecord awaitCopies(VolumeRecord created, TaskContext task)
      throws InterruptedException {
    VolumeRecord volume = created;
    Deadline limit = Deadline.after(COPY_LIMIT);
    while (!volume.copies().current().containsAll(volume.copies().staying()) && !limit.isOver()) {
      task.progress(0, ("making the replicas; " + volume.copies().note()).strip());
      Deadline.pause(TICK);
      volume = storage.volume(created.name());
    }
    return volume;
  }

  /** Holds back the writes of NBD clients, and gives the content at the size of this record. */
  public HeldContent holdWrites(VolumeRecord seen) throws InterruptedException {
    Primaries served = primaries;
    String name = seen.name();
    VolumeRecord volume = storage.volume(name);
    HeldContent.requireUnchanged(name, volume.id().equals(seen.id()));
    if (volume.isAttachedDirectly()) {
      return HeldContent.ofFile(storage, seen, () -> {});
    }
    if (served != null) {
      return HeldContent.of(storage, clientsOf(served, name).primary(), seen.sizeBytes());
    }
    if (volume.claim().state() != Claim.State.FREE) {
      throw Wire.unavailable("volume %s is in use, and not served; %s".formatted(name, REMEDY));
    }
    long epoch = volume.copies().epoch();
    return HeldContent.ofFile(
        storage,
        seen,
        () -> HeldContent.requireUnchanged(name, epoch == storage.volume(name).copies().epoch()));
  }

  private Clients clientsOf(Primaries served, String name) throws InterruptedException {
    Clients clients = uninterrupted(() -> served.of(name));
    clients.keepers().awaitFirstAttempts();
    if (!clients.primary().isOpen()) {
      throw Wire.unavailable("volume %s is changing its primary; try again".formatted(name));
    }
    return clients;
  }

  /** On another thread, since an interrupt would close the daemon's monitor for every volume. */
  private <T> T uninterrupted(Callable<T> call) throws InterruptedException {
    try {
      return context.executor().submit(call).get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof VolumeException refusal
          ? refusal
          : Wire.unavailable(e.toString());
    }
  }

  /**
   * Scrubs a volume whose primary is this node, and records the result.
   *
   * @return the nodes whose copies were compared
   */
  public List<NodeId> verify(VolumeRecord volume, TaskContext task) throws InterruptedException {
    Primaries served = primaries;
    if (served == null && volume.isReplicated()) {
      throw Wire.unavailable("node %s serves no volumes; %s".formatted(storage.self(), REMEDY));
    }
    if (volume.isAttachedDirectly()) {
      return List.of(storage.self());
    }
    if (served == null) {
      try (HeldContent held = holdWrites(volume)) {
        held.content().reporting(volume, task).readInto((_, _) -> {});
        return List.of(storage.self());
      } catch (IOException e) {
        throw unverified(volume, e);
      }
    }
    Scrub scrub = clientsOf(served, volume.name()).keepers().scrub();
    AtomicBoolean isWanted = new AtomicBoolean(true);
    Scrub.Observer observer =
        (fraction, message) -> {
          if (!isWanted.get()) {
            throw new InterruptedException();
          }
          task.progress(fraction, message);
        };
    try {
      return uninterrupted(
          () -> {
            try {
              return scrub.run(observer);
            } catch (IOException e) {
              throw unverified(volume, e);
            }
          });
    } finally {
      isWanted.set(false);
    }
  }

  private static VolumeException unverified(VolumeRecord volume, IOException e) {
    return Wire.unavailable(
        "the copies of %s can't be compared now: %s; see 'mycelium volume list'"
            .formatted(volume.name(), Wire.textOf(e)));
  }

  /** Changes the file of a volume while nothing serves or judges it. */
  public void exclusively(VolumeRecord volume, Runnable change) throws InterruptedException {
    LocalCopies copies = localCopies;
    Runnable locked =
        () -> {
          synchronized (storage.files()) {
            change.run();
          }
        };
    var _ =
        uninterrupted(
            () -> {
              if (copies == null) {
                locked.run();
              } else {
                copies.exclusively(volume.id(), locked);
              }
              return true;
            });
  }

  /**
   * Asks the nodes about their copies, each node once.
   *
   * @param name the only volume to ask about; empty for all
   */
  public Health health(String name) {
    return new Health(storage, primaries, name);
  }

  /** A node without a copy that has room for one. */
  public Optional<NodeId> withRoom(VolumeRecord volume, List<NodeId> taken) {
    return peers.withRoom(volume.name(), volume.sizeBytes(), taken);
  }

  /** Stores here a snapshot that another node has. */
  public void fetch(VolumeRecord snapshot, TaskContext task) {
    NodeId from = snapshot.copies().primary();
    try (ByteChannel stream =
        peers.open(from, Peers.SNAPSHOT, Map.of("name", snapshot.name()), COPY_LIMIT)) {
      var _ = Wire.receive(stream);
      Blocks.Content content = Blocks.unpacking(Channels.newInputStream(stream), snapshot);
      new SnapshotFiles(storage.files()).write(snapshot.id(), content.reporting(snapshot, task));
    } catch (IOException e) {
      throw Wire.unavailable(
          "node %s does not send snapshot %s: %s; %s"
              .formatted(from, snapshot.name(), Wire.textOf(e), REMEDY));
    }
  }

  /** A file with the content of a replicated volume that the user has claimed. */
  public Path openFile(VolumeRecord volume, String user, TaskId task) throws InterruptedException {
    var _ = socket();
    try {
      return exports.open(volume, user, task);
    } catch (IOException e) {
      throw Wire.unavailable("volume %s can't be opened as a file: %s".formatted(volume.name(), e));
    }
  }

  /** Removes that file, if it is there. */
  public void closeFile(VolumeRecord volume, TaskId task) throws InterruptedException {
    try {
      exports.close(volume, task);
    } catch (IOException e) {
      throw Wire.unavailable(
          "the file of volume %s can't be closed: %s".formatted(volume.name(), e));
    }
  }
}
