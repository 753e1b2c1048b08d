package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.ForwardingSession;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source that takes a minute for its first chunk, by a clock that the source moves on. */
class SlowSourceTest {
  private static final Duration STEP = Duration.ofSeconds(4);

  private final TestContent content = TestContent.of(3, 64 << 10, 200_000);
  private final AtomicInteger sessions = new AtomicInteger();
  private final AtomicLong passedNanos = new AtomicLong();
  private final CountDownLatch stepsLeft = new CountDownLatch(15);

  @TempDir Path folder;

  /** Each time it is asked how much has come, that are 16 KiB more, four seconds later. */
  private final class SlowSession extends ForwardingSession {
    private long received;

    SlowSession(SourceSession session) {
      super(session);
    }

    @Override
    public long receivedBytes() {
      passedNanos.addAndGet(STEP.toNanos());
      stepsLeft.countDown();
      received += 16 << 10;
      return received;
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      try {
        assertThat(stepsLeft.await(30, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      super.fetch(chunk, target);
    }
  }

  private record SlowSource(Source source, SlowSourceTest test) implements Source {
    @Override
    public SourceId id() {
      return source.id();
    }

    @Override
    public SourceKind kind() {
      return source.kind();
    }

    @Override
    public SourceSession session(ContentLayout layout) {
      test.sessions.incrementAndGet();
      return test.new SlowSession(source.session(layout));
    }
  }

  @Test
  void download_fromASourceThatStillSends_waitsForItsChunk() throws IOException {
    Path store = Files.createDirectory(folder.resolve("store"));
    content.writeBundle(store, 200);
    try (ComponentDiskCache cache =
        new ComponentDiskCache(folder.resolve("cache"), CacheLimits.defaults())) {
      new ComponentDistributionClient(
              cache,
              TransferLimits.defaults(),
              new SplittableRandom(1),
              () -> System.nanoTime() + passedNanos.get())
          .download(
              content.layout(),
              TestContent.envelope(),
              List.of(),
              List.of(new SlowSource(new DirectorySource(store), this)),
              Progress.NONE);
    }

    assertThat(sessions).hasValue(1);
  }
}
