package io.mycelium.ram;

import io.mycelium.ram.Wire.Hello;
import io.mycelium.ram.contract.DistributedRam;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/** The service: holds this node's sources and replicas by name, and passes calls to them. */
final class MemoryReplicationEngine implements DistributedRam, AutoCloseable {
  private interface Call<T> {
    T run() throws IOException, InterruptedException;
  }

  private static final Duration MAX_IDLE = Duration.ofMinutes(10);

  private final Host host;
  private final Trackers trackers;
  private final RandomGenerator random;
  private final String bootId;
  private final Map<String, SourceRegion> sources = new ConcurrentHashMap<>();
  private final Map<String, ReplicaStore> replicas = new ConcurrentHashMap<>();

  /** The generator must be safe for several threads. */
  MemoryReplicationEngine(Host host, Trackers trackers, RandomGenerator random, String bootId) {
    this.host = host;
    this.trackers = trackers;
    this.random = random;
    this.bootId = bootId;
  }

  @Override
  public Map<String, String> writerEnvironment(String file) {
    return unchecked(() -> trackers.writerEnvironment(Arguments.path(file)));
  }

  @Override
  public SourceStatus preCopy(Source source, Duration atMost) {
    Arguments.check(source);
    SourceRegion region = unchecked(() -> openSource(source));
    if (region.opened().fence() == source.fence()) {
      return unchecked(() -> region.preCopy(source, Arguments.bounded(atMost)));
    }
    String problem =
        "region %s is open on this node with fence %d, and this source has %d; stop the writer"
            .formatted(source.name(), region.opened().fence(), source.fence());
    return new SourceStatus(
        region.lastStatus().tracking(),
        0,
        source.replicas().stream()
            .map(node -> new Link(node, LinkState.FENCED, 0, 0, 0, 0, problem))
            .toList());
  }

  private synchronized SourceRegion openSource(Source source) throws IOException {
    SourceRegion region = sources.get(source.name());
    if (region != null && region.opened().fence() >= source.fence()) {
      Source open = region.opened();
      if (open.fence() == source.fence()
          && !(open.file().equals(source.file()) && open.writerPid() == source.writerPid())) {
        throw Arguments.invalid(
            "source %s is open with file %s and writer %d: close it first, or use a higher fence",
            open.name(), open.file(), open.writerPid());
      }
      return region;
    }
    Path file = Path.of(source.file());
    if (!Files.isRegularFile(file)) {
      throw Arguments.invalid("%s is not a file: create it with the region's size first", file);
    }
    for (SourceRegion other : sources.values()) {
      // Each scan resets what the kernel has recorded, so two would miss each other's pages.
      Path used = Path.of(other.opened().file());
      if (!other.equals(region) && Files.exists(used) && Files.isSameFile(used, file)) {
        throw Arguments.invalid(
            "%s is open as source %s: add replicas to that one", file, other.opened().name());
      }
    }
    if (region != null) {
      sources.remove(source.name());
      region.close();
    }
    region = new SourceRegion(source, host, trackers, () -> random.nextLong(2, Long.MAX_VALUE));
    sources.put(source.name(), region);
    return region;
  }

  private Optional<SourceRegion> current(Source source) {
    return Optional.ofNullable(sources.get(source.name()))
        .filter(region -> region.opened().fence() == source.fence());
  }

  @Override
  public List<String> capture(Source source) {
    return current(source).map(SourceRegion::capture).orElse(List.of());
  }

  @Override
  public Commit commit(Source source, byte[] attachment, Duration atMost) {
    Arguments.checkAttachment(attachment);
    return current(source)
        .map(region -> unchecked(() -> region.commit(attachment, Arguments.bounded(atMost))))
        .orElse(new Commit(0, List.of()));
  }

  @Override
  public synchronized void closeSource(Source source) {
    SourceRegion region = sources.get(source.name());
    if (region != null && region.opened().fence() <= source.fence()) {
      sources.remove(source.name());
      region.close();
    }
  }

  /** Frees the sources whose callers have gone without closing them. */
  synchronized void closeIdleSources(long now) {
    for (SourceRegion region : List.copyOf(sources.values())) {
      if (now - region.lastPreCopyAt() > MAX_IDLE.toNanos()) {
        closeSource(region.opened());
      }
    }
  }

  @Override
  public ReplicaStatus openReplica(Replica replica) {
    ReplicaStore store = store(replica);
    ReplicaStatus status = unchecked(() -> store.open(replica.fence()));
    register(store);
    return status;
  }

  @Override
  public Optional<Checkpoint> takeOver(Replica replica) {
    ReplicaStore store = store(replica);
    Optional<Checkpoint> checkpoint = unchecked(() -> store.takeOver(replica.fence()));
    if (checkpoint.isPresent()) {
      // It stays registered, so that the old source learns that it is fenced.
      register(store);
    }
    return checkpoint;
  }

  @Override
  public void deleteReplica(Replica replica) {
    ReplicaStore store = store(replica);
    if (unchecked(() -> store.delete(replica.fence()))) {
      replicas.remove(replica.name(), store);
    }
  }

  /**
   * The open store of this description, or a new one that is not registered. Concurrent calls may
   * get two stores for one file, which its lock keeps apart.
   */
  private ReplicaStore store(Replica replica) {
    Arguments.check(replica);
    ReplicaStore open = replicas.get(replica.name());
    return open != null && open.opened().withFence(replica.fence()).equals(replica)
        ? open
        : new ReplicaStore(replica, host, bootId);
  }

  /** A name has one replica on a node: that of the latest call. */
  private void register(ReplicaStore store) {
    ReplicaStore before = replicas.put(store.opened().name(), store);
    if (before != null && !before.equals(store)) {
      before.close();
    }
  }

  /** Serves a stream that a source has opened. */
  void serve(ByteChannel channel) throws IOException {
    Wire wire = new Wire(channel);
    try {
      ByteBuffer frame = wire.read();
      if (frame.get() != Wire.HELLO) {
        throw new IOException("the stream does not start with a greeting");
      }
      Hello hello = Hello.of(frame);
      ReplicaStore store = replicas.get(hello.name());
      if (store == null) {
        throw new IOException(
            "no replica of %s is open there: call openReplica on that node"
                .formatted(hello.name()));
      }
      store.serve(hello, wire);
    } catch (IOException e) {
      if (channel.isOpen()) {
        wire.write(Wire.refusal(e));
      }
    }
  }

  /** The last status of each source, by name. */
  Map<String, SourceStatus> sources() {
    Map<String, SourceStatus> all = new TreeMap<>();
    sources.forEach((name, region) -> all.put(name, region.lastStatus()));
    return all;
  }

  List<Replica> replicas() {
    return new TreeMap<>(replicas).values().stream().map(ReplicaStore::opened).toList();
  }

  @Override
  public synchronized void close() {
    sources.values().forEach(SourceRegion::close);
    sources.clear();
    replicas.values().forEach(ReplicaStore::close);
    replicas.clear();
  }

  private static <T> T unchecked(Call<T> call) {
    try {
      return call.run();
    } catch (IOException e) {
      throw new UncheckedIOException(Wire.describe(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the call was interrupted", e);
    }
  }
}
