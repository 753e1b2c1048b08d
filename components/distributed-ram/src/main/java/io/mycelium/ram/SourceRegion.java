package io.mycelium.ram;

import io.mycelium.ram.Wire.Hello;
import io.mycelium.ram.contract.DistributedRam.Commit;
import io.mycelium.ram.contract.DistributedRam.Source;
import io.mycelium.ram.contract.DistributedRam.SourceStatus;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The sending side of one region. Nothing scans or starts a job between calls, so a provider that
 * has been replaced does not take dirty pages away from its successor.
 */
final class SourceRegion {
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  private final Source opened;
  private final Host host;
  private final Trackers trackers;
  private final LongSupplier sessionIds;
  private final Arena arena;
  private final MemorySegment region;
  private final Map<String, ReplicaLink> links = new LinkedHashMap<>();
  private final Semaphore wakeUps = new Semaphore(0);
  private DirtyPageTracker tracker;
  private long epoch;
  private volatile boolean closed;
  private volatile long lastPreCopyAt;
  private volatile SourceStatus lastStatus;

  SourceRegion(Source source, Host host, Trackers trackers, LongSupplier sessionIds)
      throws IOException {
    this.opened = source;
    this.host = host;
    this.trackers = trackers;
    this.sessionIds = sessionIds;
    lastPreCopyAt = host.now();
    Path file = Path.of(source.file());
    try (FileChannel channel = FileChannel.open(file)) {
      Arguments.checkSize(source.file(), channel.size());
      arena = host.arena();
      region = channel.map(MapMode.READ_ONLY, 0, channel.size(), arena);
    }
    tracker = trackers.best(file, region, source.writerPid());
    lastStatus = new SourceStatus(tracker.kind(), 0, List.of());
  }

  /** The description that the region was opened with. */
  Source opened() {
    return opened;
  }

  long lastPreCopyAt() {
    return lastPreCopyAt;
  }

  SourceStatus lastStatus() {
    return lastStatus;
  }

  synchronized SourceStatus preCopy(Source source, Duration atMost) throws InterruptedException {
    long deadline = host.now() + atMost.toNanos();
    requireOpen();
    lastPreCopyAt = host.now();
    setReplicas(source.replicas());
    links.values().forEach(ReplicaLink::reopen);
    int throttle = throttlePercent();
    do {
      wakeUps.drainPermits();
      links.values().forEach(ReplicaLink::settle);
      if (links.values().stream().anyMatch(ReplicaLink::undecided)) {
        collect();
      }
      links.values().forEach(link -> link.advance(this::hello, tracker, source.limits()));
    } while (throttle == throttlePercent() && awaitJob(List.copyOf(links.values()), deadline));
    lastStatus =
        new SourceStatus(
            tracker.kind(),
            throttlePercent(),
            links.values().stream().map(ReplicaLink::status).toList());
    return lastStatus;
  }

  private void setReplicas(List<String> nodes) {
    Map<String, ReplicaLink> before = new LinkedHashMap<>(links);
    links.clear();
    for (String node : nodes) {
      ReplicaLink link = before.remove(node);
      links.put(
          node,
          link != null
              ? link
              : new ReplicaLink(node, host, trackers.hash(), region, wakeUps::release));
    }
    before.values().forEach(ReplicaLink::close);
  }

  private Hello hello() {
    return new Hello(
        opened.name(), region.byteSize(), opened.fence(), sessionIds.getAsLong(), true);
  }

  private int throttlePercent() {
    return links.values().stream().mapToInt(ReplicaLink::throttlePercent).max().orElse(0);
  }

  private void collect() {
    try {
      BitSet changed = tracker.collect();
      links.values().forEach(link -> link.addChanged(changed));
    } catch (IOException e) {
      // The first sweep reports every page, so nothing that the failed scan missed is lost.
      tracker.close();
      tracker = trackers.demote(Path.of(opened.file()), region, e);
      collect();
    }
  }

  /** Waits a little for a job of these links; false if there is none, or no time is left. */
  private boolean awaitJob(List<ReplicaLink> awaited, long deadline) throws InterruptedException {
    long left = deadline - host.now();
    if (closed || left <= 0 || awaited.stream().noneMatch(ReplicaLink::busy)) {
      return false;
    }
    var _ = wakeUps.tryAcquire(Math.min(left, POLL_NANOS), TimeUnit.NANOSECONDS);
    return true;
  }

  synchronized List<String> capture() {
    requireOpen();
    links.values().forEach(ReplicaLink::reopen);
    links.values().forEach(ReplicaLink::settle);
    if (links.values().stream().anyMatch(ReplicaLink::idle)) {
      collect();
    }
    List<String> nodes = new ArrayList<>();
    links.forEach(
        (node, link) -> {
          if (link.capture()) {
            nodes.add(node);
          }
        });
    return nodes;
  }

  synchronized Commit commit(byte[] attachment, Duration atMost) throws InterruptedException {
    long deadline = host.now() + atMost.toNanos();
    requireOpen();
    long next =
        1 + links.values().stream().mapToLong(ReplicaLink::lastEpoch).reduce(epoch, Math::max);
    List<ReplicaLink> sending = new ArrayList<>();
    for (ReplicaLink link : links.values()) {
      if (link.startEpoch(next, attachment, tracker)) {
        sending.add(link);
      }
    }
    if (sending.isEmpty()) {
      return new Commit(0, List.of());
    }
    epoch = next;
    do {
      wakeUps.drainPermits();
      sending.forEach(ReplicaLink::settle);
    } while (awaitJob(sending, deadline));
    return new Commit(
        next,
        sending.stream()
            .map(ReplicaLink::status)
            .filter(link -> link.committedEpoch() == next)
            .map(link -> link.node())
            .toList());
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("source %s was closed".formatted(opened.name()));
    }
  }

  /** Makes a waiting call return, and frees everything. Call it once. */
  void close() {
    closed = true;
    wakeUps.release();
    synchronized (this) {
      links.values().forEach(ReplicaLink::close);
      links.clear();
      tracker.close();
      arena.close();
    }
  }
}
