package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mycelium.ram.Wire.Hello;
import io.mycelium.support.Deadline;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * One session with one replica, over several streams. A page always takes the same stream, so its
 * versions arrive in order. After any failure the session is useless and must be closed.
 */
final class ParallelTransferSystem implements AutoCloseable {
  static final int STREAMS = 4;

  /** The delta cache of each stream; 32 MiB in all. */
  private static final int MAX_CACHED_PAGES = 2048;

  /**
   * Pages to send.
   *
   * @param memory the region, or if {@code packed} a buffer with only these pages, in order
   */
  record Batch(BitSet pages, MemorySegment memory, boolean packed, DirtyPageTracker tracker) {}

  /**
   * What sending a batch came to.
   *
   * @param changed the pages that differed from the replica's
   * @param again pages that the tracker may not report although they differ from what was sent
   */
  record Sent(int changed, BitSet again, long nanos) {}

  private final Host host;
  private final PageHash hash;
  private final Arena arena;
  private final List<Wire> wires = new ArrayList<>();
  private final List<PageStream> streams = new ArrayList<>();

  /** The hash of each page as the replica has it, or 0. */
  private final MemorySegment replicaHashes;

  private final AtomicInteger pagesDone = new AtomicInteger();
  private final AtomicLong sentBytes = new AtomicLong();
  private final AtomicLong nextFrameAt;
  private volatile long maxBytesPerSecond;
  private volatile long replicaEpoch;
  private boolean closed;

  ParallelTransferSystem(Host host, PageHash hash, int pages) {
    this.host = host;
    this.hash = hash;
    arena = host.arena();
    replicaHashes = arena.allocate(JAVA_LONG, pages);
    nextFrameAt = new AtomicLong(host.now());
  }

  /** Begins the session with one stream, and then adds the others. */
  void connect(String node, Hello hello) throws IOException, InterruptedException {
    ByteBuffer welcome = greet(node, hello);
    replicaEpoch = welcome.getLong();
    int pages = (int) (hello.bytes() / PAGE_BYTES);
    if (welcome.get() != 0) {
      long zeros = hash.of(new byte[PAGE_BYTES]);
      for (int page = 0; page < pages; page++) {
        replicaHashes.setAtIndex(JAVA_LONG, page, zeros);
      }
    }
    Hello join = new Hello(hello.name(), hello.bytes(), hello.fence(), hello.session(), false);
    inParallel(STREAMS - 1, _ -> () -> greet(node, join));
    int slots = Math.min(MAX_CACHED_PAGES, Math.ceilDiv(pages, STREAMS));
    for (Wire wire : wires) {
      streams.add(new PageStream(wire, host, this::pace, arena, slots));
    }
  }

  private ByteBuffer greet(String node, Hello hello) throws IOException {
    Wire wire = new Wire(host.connect(node));
    synchronized (this) {
      if (closed) {
        wire.close();
      } else {
        wires.add(wire);
      }
    }
    wire.write(hello.frame());
    return wire.readAnswer();
  }

  /** Returns when the replica has accepted all pages of the batch. */
  Sent send(Batch batch) throws IOException, InterruptedException {
    long start = host.now();
    BitSet again = new BitSet();
    List<Integer> changed = inParallel(STREAMS, stream -> () -> sendShare(stream, batch, again));
    return new Sent(changed.stream().mapToInt(each -> each).sum(), again, host.now() - start);
  }

  private int sendShare(int stream, Batch batch, BitSet again) throws IOException {
    byte[] content = new byte[PAGE_BYTES];
    BitSet pages = batch.pages();
    int changed = 0;
    int index = 0;
    for (int page = pages.nextSetBit(0); page >= 0; page = pages.nextSetBit(page + 1), index++) {
      if (page % STREAMS != stream) {
        continue;
      }
      // INVARIANT: the copy is hashed and sent, never the page, which may change in between.
      Pages.read(batch.memory(), batch.packed() ? index : page, content);
      long copied = hash.of(content);
      if (!batch.tracker().covers(page, copied)) {
        synchronized (again) {
          again.set(page);
        }
      }
      if (copied != replicaHashes.getAtIndex(JAVA_LONG, page)) {
        replicaHashes.setAtIndex(JAVA_LONG, page, copied);
        streams.get(stream).add(page, content);
        changed++;
      }
      pagesDone.incrementAndGet();
    }
    streams.get(stream).finish();
    return changed;
  }

  /** Makes all pages that were sent an epoch, and returns when the replica has committed it. */
  void commit(long epoch, byte[] attachment) throws IOException {
    pace(attachment.length);
    Wire wire = wires.getFirst();
    wire.write(
        Wire.frame(Wire.COMMIT, Long.BYTES + attachment.length).putLong(epoch).put(attachment));
    wire.readAnswer();
  }

  private void pace(int bytes) throws IOException {
    long rate = maxBytesPerSecond;
    if (rate > 0) {
      long now = host.now();
      long nanos = (long) (bytes * 1e9 / (double) rate);
      long due = nextFrameAt.updateAndGet(next -> Math.max(next, now) + nanos);
      for (long left = due - now; left > 0 && rate == maxBytesPerSecond; left = due - host.now()) {
        Deadline.pauseIo(Duration.ofNanos(Math.min(left, 100_000_000)));
      }
    }
    sentBytes.addAndGet(bytes);
  }

  private <T> List<T> inParallel(int count, IntFunction<Callable<T>> work)
      throws IOException, InterruptedException {
    CompletionService<T> running = new ExecutorCompletionService<>(host.executor());
    List<Future<T>> futures = new ArrayList<>();
    try {
      for (int index = 0; index < count; index++) {
        futures.add(running.submit(work.apply(index)));
      }
      List<T> results = new ArrayList<>();
      while (results.size() < count) {
        results.add(running.take().get());
      }
      return results;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    } finally {
      futures.forEach(future -> future.cancel(true));
    }
  }

  void limitRate(long bytesPerSecond) {
    if (bytesPerSecond != maxBytesPerSecond) {
      nextFrameAt.set(host.now());
      maxBytesPerSecond = bytesPerSecond;
    }
  }

  /** The epoch that the replica had when the session began. */
  long replicaEpoch() {
    return replicaEpoch;
  }

  /** Counts the pages of all batches so far; it may overflow, so use differences. */
  int pagesDone() {
    return pagesDone.get();
  }

  long sentBytes() {
    return sentBytes.get();
  }

  @Override
  public synchronized void close() {
    closed = true;
    wires.forEach(Wire::close);
    arena.close();
  }
}
