package io.mycelium.distribution.download;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.ChunkVerdict;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceSession;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads from one source on its own thread: connects, verifies and writes the chunks, and reports. A
 * worker is stopped by closing its session, never by an interrupt, which would close the content
 * file for all other workers.
 *
 * <p>A source that is faster than one processor hashes gets further readers. They take turns at the
 * session, and each verifies what it has read itself, while the bytes are in its processor's cache
 * (Leader/Followers: Schmidt et al., 2000). Chunks may so be reported in another order than they
 * came; the end of the session is reported after all of them.
 */
final class SourceWorker implements Runnable {
  /**
   * A worker's report. Each names its worker, so that a late report of a cancelled one is
   * recognised.
   */
  sealed interface Report {
    record Available(SourceWorker worker, ChunkSet chunks, boolean sequential) implements Report {}

    record News(SourceWorker worker, ChunkSet chunks) implements Report {}

    record Delivered(SourceWorker worker, int chunk, ChunkVerdict verdict, long busyNanos)
        implements Report {}

    /** The source can't be used any more; without a reason, it only had no free upload slot. */
    record Lost(SourceWorker worker, String reason) implements Report {}

    record CacheTrouble(SourceWorker worker, CacheException cause) implements Report {}

    SourceWorker worker();
  }

  private final SourceId id;
  private final SourceSession session;
  private final Partial partial;
  private final LongSupplier nanos;
  private final Consumer<Report> reports;

  /** The request time of each outstanding chunk. */
  private final Map<Integer, Long> askedAtNanos = new ConcurrentHashMap<>();

  private final Semaphore spareReaders;
  private final ReaderPace pace = new ReaderPace();
  private final AtomicInteger readers = new AtomicInteger(1);

  /** Held by the reader that is reading from the session. */
  private final Lock turn = new ReentrantLock();

  /** The chunks that the source was and probably will be asked for, in order. */
  private volatile List<Integer> upcoming = List.of();

  /** The report of the session's end, once it has ended. */
  private volatile @Nullable Report ending;

  /**
   * Nothing is connected yet.
   *
   * @param spareReaders how many threads the workers of a download may have beside their first; one
   *     that was taken stays until its session ends
   */
  SourceWorker(
      Source source,
      Partial partial,
      OlderIndex older,
      Semaphore spareReaders,
      LongSupplier nanos,
      Consumer<Report> reports) {
    this.id = source.id();
    this.session = source.session(partial.layout());
    this.session.reuse(older);
    this.partial = partial;
    this.nanos = nanos;
    this.reports = reports;
    this.spareReaders = spareReaders;
  }

  SourceId id() {
    return id;
  }

  /** The bytes received from the source, including those of an unfinished chunk. */
  long receivedBytes() {
    return session.receivedBytes();
  }

  /** Says which chunks the source was and probably will be asked for, in order. */
  void expect(List<Integer> chunks) {
    upcoming = chunks;
  }

  /** Asks for a chunk after those that were asked before. */
  void request(int chunk) {
    askedAtNanos.put(chunk, nanos.getAsLong());
    session.request(chunk);
  }

  /** Withdraws a request; the chunk may still arrive. */
  void withdraw(int chunk) {
    session.cancel(chunk);
  }

  /** Closes the session; later reports must be ignored. */
  void cancel() {
    try {
      session.close();
    } catch (SourceException e) {
      reports.accept(new Report.Lost(this, String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void run() {
    try {
      ChunkSet chunks = session.available();
      reports.accept(new Report.Available(this, chunks, session.isSequential()));
    } catch (RuntimeException e) {
      reports.accept(failure(e));
      return;
    }
    read();
  }

  private void read() {
    // Off the heap, and given back at once: a heap buffer would be copied through a hidden one.
    try (Arena arena = Arena.ofConfined()) {
      Reader reader = new Reader(arena);
      for (Arrival arrival = reader.next(); arrival != null; arrival = reader.next()) {
        verify(arrival);
      }
    } catch (RuntimeException e) {
      // Report at once: another reader may block until the session is closed.
      reports.accept(failure(e));
    }
    if (readers.decrementAndGet() == 0 && ending != null) {
      reports.accept(ending);
    }
  }

  private void verify(Arrival arrival) {
    long begun = nanos.getAsLong();
    ChunkVerdict verdict = partial.write(arrival.chunk(), arrival.bytes(), arrival.reusedBytes());
    long took = nanos.getAsLong() - begun;
    reports.accept(new Report.Delivered(this, arrival.chunk(), verdict, arrival.busyNanos()));
    if (verdict instanceof ChunkVerdict.Written
        && pace.wantsMore(arrival.listenedNanos(), took, readers.get())
        && spareReaders.tryAcquire()) {
      readers.incrementAndGet();
      // A reader rarely blocks, so a virtual thread would monopolize its carrier.
      Thread.ofPlatform().daemon().name("transfer-reader-" + id).start(this::readAsSpare);
    }
  }

  private void readAsSpare() {
    try {
      read();
    } finally {
      spareReaders.release();
    }
  }

  private Report failure(RuntimeException cause) {
    return switch (cause) {
      case SourceException e ->
          new Report.Lost(this, e.isWithoutPlace() ? "" : String.valueOf(e.getMessage()));
      case CacheException e -> new Report.CacheTrouble(this, e);
      // A source may throw anything, which must not leave the download waiting.
      default -> new Report.Lost(this, "failed: " + cause);
    };
  }

  /**
   * A chunk that is not verified yet.
   *
   * @param listenedNanos how long its reader had the turn
   * @param busyNanos the part of that in which the chunk was asked for
   */
  private record Arrival(
      int chunk, ByteBuffer bytes, int reusedBytes, long listenedNanos, long busyNanos) {}

  /** The buffer of one thread, and its turns at the session. */
  private final class Reader {
    private final Arena arena;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    Reader(Arena arena) {
      this.arena = arena;
    }

    /** The next chunk, in place of the one before; null when the session has ended. */
    @Nullable Arrival next() {
      turn.lock();
      try {
        return ending == null ? listen(nanos.getAsLong()) : null;
      } catch (RuntimeException e) {
        // Set while holding the turn, or the next reader would continue in the middle of a frame.
        ending = failure(e);
        return null;
      } finally {
        turn.unlock();
      }
    }

    private Arrival listen(long since) {
      while (true) {
        switch (session.next()) {
          case SourceSession.Word.Gained(ChunkSet more) ->
              reports.accept(new Report.News(SourceWorker.this, more));
          case SourceSession.Word.Coming(int chunk) -> {
            return fetch(chunk, since);
          }
        }
      }
    }

    private Arrival fetch(int chunk, long since) {
      if (buffer.capacity() == 0) {
        buffer = arena.allocate(partial.layout().longestChunkBytes()).asByteBuffer();
      }
      List<Integer> expected = upcoming;
      int at = expected.indexOf(chunk);
      session.prefetch(at < 0 ? List.of(chunk) : expected.subList(at, expected.size()));
      session.fetch(chunk, buffer.clear().limit(partial.layout().span(chunk).lengthBytes()));
      long now = nanos.getAsLong();
      Long asked = askedAtNanos.remove(chunk);
      long busySince = asked == null ? since : Math.max(since, asked);
      return new Arrival(chunk, buffer.flip(), session.reusedBytes(), now - since, now - busySince);
    }
  }
}
