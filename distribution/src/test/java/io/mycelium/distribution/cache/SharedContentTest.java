package io.mycelium.distribution.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cache gives away while other things happen in it. */
class SharedContentTest {
  private static final int CHUNKS = 10;
  private static final int ROTTEN = 2;
  private static final int BOUND_SECONDS = 20;
  private static final CacheLimits LIMITS =
      new CacheLimits(1 << 20, 0, 10, 1 << 20, 1 << 20, Duration.ofHours(1));

  private final TestContent content = TestContent.of(1, 1_000, CHUNKS * 1_000);
  private final Digest root = content.layout().root();
  private final StuckDisk disk = new StuckDisk();
  private ComponentDiskCache cache;

  @TempDir private Path folder;

  /** Stops at a change until it is let go on. */
  private static final class StuckDisk implements DiskStep {
    private volatile String at = "nothing";
    private final CountDownLatch stuck = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);

    @Override
    public void before(String change) throws IOException {
      if (change.startsWith(at)) {
        stuck.countDown();
        await(released);
      }
    }

    void awaitStuck() throws IOException {
      await(stuck);
    }

    private static void await(CountDownLatch latch) throws IOException {
      try {
        if (!latch.await(BOUND_SECONDS, TimeUnit.SECONDS)) {
          throw new IOException("nothing happened for %d s".formatted(BOUND_SECONDS));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException(e);
      }
    }
  }

  @BeforeEach
  void open() {
    CachePorts ports =
        new CachePorts(
            FreeSpace.ofFileSystem(),
            path -> Extents.ofWholeFiles(),
            System::nanoTime,
            InstantSource.system(),
            RetentionPorts.everything(),
            Runnable::run);
    cache = new ComponentDiskCache(folder, LIMITS, ports, disk);
    content.storeIn(cache);
  }

  @AfterEach
  void close() {
    disk.released.countDown();
    cache.close();
  }

  /** The next version: it has all that is here, and something before it. */
  private TestContent next() {
    byte[] bytes = new byte[content.bytes().length + 1_000];
    System.arraycopy(content.bytes(), 0, bytes, 1_000, content.bytes().length);
    return TestContent.of("sample-next", 1_000, bytes);
  }

  /** On a thread of its own: the common ones may be as few as those that stand still here. */
  private static <T> CompletableFuture<T> async(Supplier<T> action) {
    return CompletableFuture.supplyAsync(action, task -> Thread.ofPlatform().daemon().start(task));
  }

  private ChunkSet sharedSoon() throws Exception {
    return async(
            () -> {
              try (SharedContent shared = cache.share(root).orElseThrow()) {
                return shared.present();
              }
            })
        .get(BOUND_SECONDS / 2, TimeUnit.SECONDS);
  }

  @Test
  void share_whileADownloadTakesWhatIsHere_doesNotWait_andWhatIsReadMayGo() throws Exception {
    TestContent next = next();
    disk.at = "write chunk";
    CompletableFuture<Partial> begun =
        async(() -> cache.begin(next.layout(), TestContent.envelope()));
    disk.awaitStuck();

    assertThat(sharedSoon().isComplete()).isTrue();
    assertThat(cache.isOnItsWay(next.layout().root())).isTrue();
    assertThat(cache.remove(root)).isEqualTo(RemoveOutcome.REMOVED);

    disk.released.countDown();
    try (Partial partial = begun.get(BOUND_SECONDS, TimeUnit.SECONDS)) {
      assertThat(partial.reusedBytes()).isPositive();
      partial.verified().complement().stream()
          .forEach(chunk -> partial.write(chunk, next.chunk(chunk)));
      cache.complete(next.layout().root()).verify();
    }
  }

  @Test
  void share_whileADownloadIsCompleted_doesNotWait() throws Exception {
    TestContent other = TestContent.of(7, 1_000, 3_000);
    disk.at = "force content";
    CompletableFuture<Boolean> stored =
        async(
            () -> {
              other.storeIn(cache);
              return true;
            });
    disk.awaitStuck();

    assertThat(sharedSoon().isComplete()).isTrue();

    disk.released.countDown();
    assertThat(stored.get(BOUND_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(cache.open(other.layout().root())).isPresent();
  }

  @Test
  void present_ofWhatHasRotted_isWhatWasHashedAgain() throws IOException {
    try (SharedContent shared = cache.share(root).orElseThrow()) {
      spoil(ROTTEN);
      BitSet rotten = new BitSet();
      rotten.set(ROTTEN);
      assertThat(cache.suspect(root, rotten)).isTrue();
      assertThat(shared.present().count()).isZero();

      try (Partial partial = cache.begin(content.layout(), TestContent.envelope())) {
        assertThat(shared.present().complement().stream()).containsExactly(ROTTEN);
        partial.write(ROTTEN, content.chunk(ROTTEN));
        cache.complete(root);
      }
      assertThat(shared.present().isComplete()).isTrue();
    }
  }

  private void spoil(int chunk) throws IOException {
    Path file = cache.open(root).orElseThrow().contentFiles().getFirst();
    try (FileChannel channel =
        FileChannel.open(TestContent.writable(file), StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(1_000), content.layout().span(chunk).offset());
    }
  }

  @Test
  void present_ofWhatWasDeletedAndComesAnew_isWhatHasCome() {
    try (SharedContent shared = cache.share(root).orElseThrow()) {
      assertThat(cache.remove(root)).isEqualTo(RemoveOutcome.REMOVED);
      assertThat(shared.present().count()).isZero();

      try (Partial partial = cache.begin(content.layout(), TestContent.envelope())) {
        partial.write(1, content.chunk(1));
        assertThat(shared.present().stream()).containsExactly(1);
      }
      TestContent inFiles = content.inFiles(List.of(500L, CHUNKS * 1_000L - 500));
      try (Partial partial = cache.begin(inFiles.layout(), TestContent.envelope())) {
        partial.write(1, content.chunk(1));
        assertThat(shared.present().count()).as("it lies elsewhere now").isZero();
      }
    }
  }
}
