package io.mycelium.benchmarks.component;

import io.mycelium.actors.agent.slot.RuntimeSlots;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.agent.slot.Tiers;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.CachePorts;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.RetentionPorts;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.RateClass;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.fetch.Wanted;
import io.mycelium.runtime.layer.ComponentRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The parts of two nodes that transfer a bundle, in one process: the sender's data plane and cache,
 * and the receiver's client, cache and slots. The bundle is the empty component with a jar of
 * random bytes.
 */
final class LoadParts implements AutoCloseable {
  private static final NodeId SELF = new NodeId("ab".repeat(32));
  private static final NodeId PEER = new NodeId("cd".repeat(32));
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long QUOTA_BYTES = 1_000_000_000;

  private final Path folder;
  private final Path ballast;
  private final VerifiedManifest manifest;
  private final ComponentDiskCache peerCache;
  private final TicketBook tickets;
  private final PeerServer server;
  private final ComponentRuntime runtime;
  private final AtomicLong later = new AtomicLong();
  private long generation;

  /**
   * One load.
   *
   * @param downloadMs the time until the bundle was verified and on disk
   * @param taskMs the time until the first task had run
   */
  record Cold(double downloadMs, double taskMs) {}

  LoadParts(Path home, Path folder, int megabytes) throws IOException {
    this.folder = folder;
    LargeBundle bundle = LargeBundle.create(home, folder, megabytes);
    this.ballast = bundle.ballast();
    this.manifest = bundle.verified();
    CachePorts ports = CachePorts.ofSystem(RetentionPorts.everything());
    peerCache =
        new ComponentDiskCache(
            folder.resolve("peer"),
            CacheLimits.defaults(),
            new CachePorts(
                ports.freeSpace(),
                ports.extents(),
                () -> System.nanoTime() + later.get(),
                ports.clock(),
                ports.keeping(),
                ports.behind()));
    client(peerCache)
        .download(
            manifest, List.of(), List.of(new DirectorySource(bundle.source())), Progress.NONE);
    tickets = new TicketBook(new SecureRandom(), System::nanoTime, LIMIT);
    server =
        new PeerServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            tickets,
            peerCache::share,
            PeerServerSettings.defaults(),
            System::nanoTime);
    runtime = ComponentRuntime.create(UnloadCycles.LIMITS);
  }

  private static ComponentDistributionClient client(ComponentDiskCache cache) {
    return new ComponentDistributionClient(
        cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime);
  }

  /** The file whose bytes the pipe carries: nearly all of the bundle's content. */
  Path content() {
    return ballast;
  }

  /** A load into an empty cache. */
  Cold cold() throws Exception {
    Path cacheFolder = folder.resolve("cold");
    try (ComponentDiskCache cache = new ComponentDiskCache(cacheFolder, CacheLimits.defaults())) {
      P2PClient peer =
          new P2PClient(
              new P2PClient.Offer(
                  PEER, server.address(), tickets.mint(manifest.manifest().root(), SELF)),
              SELF,
              RateClass.NORMAL,
              Transport.plain(),
              LIMIT);
      long begun = System.nanoTime();
      client(cache).download(manifest, List.of(peer), List.of(), Progress.NONE);
      double downloaded = millisSince(begun);
      Slots.Loaded loaded = loaded(cache);
      double done = millisSince(begun);
      unload(loaded);
      return new Cold(downloaded, done);
    } finally {
      FileTree.delete(cacheFolder);
    }
  }

  /**
   * A load from the cache of the peer's own disk, so long after the last one that all of it is
   * hashed again.
   */
  double diskHitMs() throws Exception {
    later.addAndGet(Duration.ofHours(1).toNanos());
    long begun = System.nanoTime();
    Slots.Loaded loaded = loaded(peerCache);
    double done = millisSince(begun);
    unload(loaded);
    return done;
  }

  /** Loads the bundle in a cache and runs a task. */
  private Slots.Loaded loaded(ComponentDiskCache cache) throws Exception {
    RuntimeSlots slots =
        new RuntimeSlots(
            SELF,
            Tiers.layerOnly(runtime),
            cache,
            wanted -> Optional.of(manifest),
            component -> NodeFacilities.logOnly((level, line) -> {}),
            new RuntimeSlots.Folders(
                Files.createDirectories(folder.resolve("unpacked")),
                folder.resolve("scratch"),
                folder.resolve("data"),
                folder.resolve("groups"),
                QUOTA_BYTES,
                QUOTA_BYTES));
    Slots.Loaded loaded =
        slots.load(
            new Wanted(
                manifest.manifest().component(),
                manifest.manifest().version(),
                manifest.manifest().root(),
                ++generation));
    AttemptSpec task = AttemptSpec.of(new TaskId("bench"), 1, EmptyBundle.OPERATION, new byte[0]);
    TaskOutcome outcome =
        loaded.tasks().run(task).outcome().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    if (!(outcome instanceof TaskOutcome.Succeeded)) {
      throw new RunFailedException("the task did not succeed: " + outcome);
    }
    return loaded;
  }

  private static void unload(Slots.Loaded loaded) throws Exception {
    Slots.Proof proof =
        loaded.unload(LIMIT).toCompletableFuture().get(2 * LIMIT.toSeconds(), TimeUnit.SECONDS);
    if (proof instanceof Slots.Proof.Leaked leaked) {
      throw new RunFailedException("the bundle does not unload: " + leaked.path());
    }
  }

  private static double millisSince(long begun) {
    return (System.nanoTime() - begun) / 1e6;
  }

  @Override
  public void close() {
    runtime.close();
    server.close();
    peerCache.close();
  }
}
