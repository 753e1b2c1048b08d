package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ChunkVerdict;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.Partial;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.download.SourceWorker.Report;
import io.mycelium.distribution.source.AnsweringSession;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A source that takes no time, so that it has two readers after its first chunks. */
@Timeout(60)
final class SourceWorkerTest {
  /** Its reader goes no further until the test lets it. */
  private static final int HELD = 60;

  private static final int FORGED = 61;
  private static final int CUT = 62;
  private static final int GOOD = 63;

  private final TestContent content = TestContent.of(1, 1_000, 64_000);
  private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
  private final Map<Integer, Thread> readers = new ConcurrentHashMap<>();
  private final CompletableFuture<Thread> cutReader = new CompletableFuture<>();
  private final Semaphore held = new Semaphore(0);
  private final Semaphore spare = new Semaphore(1);

  @TempDir private Path folder;
  private ComponentDiskCache cache;
  private Partial partial;
  private SourceWorker worker;

  private final class Fast extends AnsweringSession implements Source {
    @Override
    public SourceId id() {
      return new SourceId("fast");
    }

    @Override
    public SourceKind kind() {
      return SourceKind.PEER;
    }

    @Override
    public SourceSession session(ContentLayout layout) {
      return this;
    }

    @Override
    public ChunkSet available() {
      return ChunkSet.all(content.layout().chunkCount());
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      readers.put(chunk, Thread.currentThread());
      if (chunk == CUT) {
        cutReader.complete(Thread.currentThread());
        throw new SourceException("cut");
      }
      target.put(content.chunk(chunk == FORGED ? 0 : chunk));
    }

    @Override
    protected void end() {}
  }

  @BeforeEach
  void start() throws InterruptedException {
    cache = new ComponentDiskCache(folder, CacheLimits.defaults());
    partial = cache.begin(content.layout(), TestContent.envelope());
    OlderIndex nothing = new OlderIndex(content.bytes().length, List::of, () -> 0);
    // Time passes only while a chunk is written.
    worker =
        new SourceWorker(
            new Fast(), partial, nothing, spare, () -> partial.verified().count(), this::hear);
    Thread.ofPlatform().daemon().start(worker);
    assertThat(reports.take()).isInstanceOf(Report.Available.class);
    for (int chunk = 0; chunk < ReaderPace.CHUNKS; chunk++) {
      request(chunk);
      assertDelivered(chunk, ChunkVerdict.Written.class);
    }
  }

  @AfterEach
  void stop() {
    held.release();
    worker.cancel();
    partial.close();
    cache.close();
  }

  private void hear(Report report) {
    if (report instanceof Report.Delivered delivered && delivered.chunk() == HELD) {
      held.acquireUninterruptibly();
    }
    reports.add(report);
  }

  private void request(int... chunks) {
    IntStream.of(chunks).forEach(worker::request);
  }

  private void assertDelivered(int chunk, Class<?> verdict) throws InterruptedException {
    Report.Delivered delivered = (Report.Delivered) reports.take();
    assertThat(delivered.chunk()).isEqualTo(chunk);
    assertThat(delivered.verdict()).isInstanceOf(verdict);
  }

  @Test
  void chunks_whileOneReaderIsBusy_areVerifiedByTheOther() throws InterruptedException {
    request(HELD, GOOD, FORGED);

    assertDelivered(GOOD, ChunkVerdict.Written.class);
    assertDelivered(FORGED, ChunkVerdict.Bad.class);
    assertThat(partial.verified().has(FORGED)).isFalse();
    assertThat(spare.availablePermits()).isZero();
  }

  @Test
  void session_thatFails_isReadNoFurther_andIsLostAfterItsLastChunk() throws Exception {
    request(HELD, CUT, GOOD);
    cutReader.get().join();
    assertThat(reports).isEmpty();

    held.release();

    assertDelivered(HELD, ChunkVerdict.Written.class);
    assertThat(reports.take()).isEqualTo(new Report.Lost(worker, "cut"));
    assertThat(readers).doesNotContainKey(GOOD);
  }

  @Test
  void cache_thatFails_isReportedWhileTheOtherReaderListens() throws InterruptedException {
    partial.close();
    request(GOOD);

    assertThat(reports.take()).isInstanceOf(Report.CacheTrouble.class);
  }

  @Test
  void cancel_endsBothReaders_andGivesTheSpareOneBack() throws InterruptedException {
    request(HELD, GOOD);
    assertDelivered(GOOD, ChunkVerdict.Written.class);
    held.release();

    worker.cancel();

    for (Thread reader : readers.values()) {
      reader.join();
    }
    assertThat(spare.availablePermits()).isOne();
  }
}
