package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.TestPeer;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.swarm.TransferLimits;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeersFoundLaterTest {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS = 200;
  private static final int NODES = 5;

  private final TestContent content = TestContent.of(5, CHUNK_BYTES, CHUNKS * CHUNK_BYTES);
  private final Digest root = content.layout().root();
  private final List<TestPeer> peers = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void close() {
    peers.forEach(TestPeer::close);
  }

  private TestPeer peer() {
    TestPeer peer = new TestPeer(peers.size() + 1, folder);
    peers.add(peer);
    return peer;
  }

  private DownloadReport download(ComponentDiskCache cache, PeerFinder finder, Source trusted) {
    return new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime)
        .download(
            content.layout(), TestContent.envelope(), finder, List.of(trusted), Progress.NONE);
  }

  @Test
  void download_whenAPeerIsFoundWhileItGoesOn_takesFromIt() {
    takesFromOneThatIsFoundAfter(1, () -> PeerFinder.Found.NOTHING);
  }

  @Test
  void download_whenSearchesFail_looksAgain() {
    takesFromOneThatIsFoundAfter(
        2,
        () -> {
          throw new IllegalArgumentException("no search can say this");
        });
  }

  private void takesFromOneThatIsFoundAfter(int looksInVain, PeerFinder before) {
    TestPeer late = peer();
    content.storeIn(late.cache());
    AtomicInteger looks = new AtomicInteger();
    PeerFinder finder =
        () ->
            looks.getAndIncrement() < looksInVain
                ? before.find()
                : new PeerFinder.Found(List.of(late.source(root)), List.of());

    try (ComponentDiskCache cache =
        new ComponentDiskCache(folder.resolve("mine"), CacheLimits.defaults())) {
      DownloadReport report = download(cache, finder, new SilentSource());

      assertThat(report.sources())
          .hasEntrySatisfying(
              P2PClient.sourceId(late.node()), use -> assertThat(use.chunks()).isEqualTo(CHUNKS));
    }
  }

  @Test
  void downloads_ofNodesThatKnowOfEachOther_takeOneCopyFromTheSource() throws Exception {
    Files.createDirectory(folder.resolve("store"));
    content.writeBundle(folder.resolve("store"), 200);
    for (int i = 0; i < NODES; i++) {
      peer();
    }
    CyclicBarrier begun = new CyclicBarrier(NODES);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<DownloadReport>> downloads = new ArrayList<>();
      for (TestPeer self : peers) {
        PeerFinder finder = new Acquaintances(self, begun);
        downloads.add(
            () -> download(self.cache(), finder, new DirectorySource(folder.resolve("store"))));
      }
      long fromSource = 0;
      for (Future<DownloadReport> each : threads.invokeAll(downloads)) {
        fromSource +=
            each.get().sources().values().stream()
                .filter(use -> use.kind() == SourceKind.TRUSTED)
                .mapToLong(DownloadReport.SourceUse::verifiedBytes)
                .sum();
      }

      assertThat((double) fromSource / content.bytes().length)
          .as("copies that the source gave to %d nodes", NODES)
          .isBetween(1.0, 1.5);
    }
  }

  /** All the others, once all have begun; those that are done are not fetching any more. */
  private final class Acquaintances implements PeerFinder {
    private final TestPeer self;
    private final CyclicBarrier begun;
    private boolean first = true;

    Acquaintances(TestPeer self, CyclicBarrier begun) {
      this.self = self;
      this.begun = begun;
    }

    @Override
    public synchronized Found find() {
      if (first) {
        first = false;
        try {
          begun.await(30, TimeUnit.SECONDS);
        } catch (Exception e) {
          throw new IllegalStateException("the others did not begin", e);
        }
      }
      List<Source> others = new ArrayList<>();
      List<NodeId> fetching = new ArrayList<>(List.of(self.node()));
      for (TestPeer other : peers) {
        if (other != self) {
          others.add(other.source(root, self.node()));
          if (other.cache().isOnItsWay(root)) {
            fetching.add(other.node());
          }
        }
      }
      return new Found(others, fetching);
    }
  }

  /** Says that it has everything, and gives nothing. */
  private static final class SilentSource implements Source {
    @Override
    public SourceId id() {
      return new SourceId("silent");
    }

    @Override
    public SourceKind kind() {
      return SourceKind.TRUSTED;
    }

    @Override
    public SourceSession session(ContentLayout layout) {
      CountDownLatch closed = new CountDownLatch(1);
      return new SourceSession() {
        @Override
        public ChunkSet available() {
          return ChunkSet.all(layout.chunkCount());
        }

        @Override
        public void request(int chunk) {}

        @Override
        public void cancel(int chunk) {}

        @Override
        public Word next() {
          try {
            closed.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          throw new SourceException("closed");
        }

        @Override
        public void fetch(int index, ByteBuffer target) {
          throw new SourceException("there is nothing");
        }

        @Override
        public void close() {
          closed.countDown();
        }
      };
    }
  }
}
