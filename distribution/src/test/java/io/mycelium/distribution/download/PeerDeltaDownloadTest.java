package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.delta.Edited;
import io.mycelium.distribution.peer.DearLink;
import io.mycelium.distribution.peer.TestPeer;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.source.MeteredPeer;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.distribution.trust.TestKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads from peers by a node that has an older version, or something else. */
class PeerDeltaDownloadTest {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int LENGTH = 8_000_000;
  private static final int EDITS = 40;

  private final TestContent old = TestContent.of("old", CHUNK_BYTES, Edited.random(1, LENGTH));
  private final TestContent edited =
      TestContent.of("new", CHUNK_BYTES, Edited.of(old.bytes(), 2, EDITS));
  private final Digest root = edited.layout().root();
  private final DearLink link = new DearLink();

  @TempDir Path folder;
  private ComponentDiskCache cache;
  private TestPeer first;
  private TestPeer second;
  private byte[] envelope;

  private byte[] envelopeOf(String component) throws IOException {
    Path bundle =
        TestBundles.write(
            Files.createDirectories(folder.resolve("bundles-of-" + component)),
            TestBundles.declaration(component, "1.0.0"),
            Map.of("a", "a"),
            TestKeys.PUBLISHER);
    try (BundleReader reader = BundleReader.open(bundle)) {
      return reader.envelope();
    }
  }

  @BeforeEach
  void start() throws IOException {
    envelope = envelopeOf("acme.app");
    cache = new ComponentDiskCache(folder.resolve("cache"), CacheLimits.defaults());
    first = new TestPeer(1, folder);
    second = new TestPeer(2, folder);
    edited.storeIn(first.cache());
    edited.storeIn(second.cache());
  }

  @AfterEach
  void stop() {
    first.close();
    second.close();
    cache.close();
  }

  private DownloadReport download(Transport transport) {
    return download(List.of(first.source(root, transport), second.source(root, transport)));
  }

  /** Downloads the new version, of which every chunk is hashed afterwards. */
  private DownloadReport download(List<Source> peers) {
    DownloadReport report =
        new ComponentDistributionClient(
                cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime)
            .download(edited.layout(), envelope, peers, List.of(), Progress.NONE);
    cache.open(root).orElseThrow().verify();
    assertThat(report.blamed()).isEmpty();
    assertThat(report.transferredBytes() + report.reusedBytes()).isEqualTo(edited.bytes().length);
    return report;
  }

  @Test
  void download_ofANewVersion_fetchesWhatHasChanged() {
    old.storeIn(cache, envelope);

    DownloadReport report = download(link);

    assertThat(report.transferredBytes()).isBetween(1L, EDITS * 3_000L);
    assertThat(link.receivedBytes()).isLessThan(EDITS * 3_000L + LENGTH / 100);
  }

  @Test
  void download_besideAVersionThatCannotBeRead_makesUseOfTheOther() throws IOException {
    old.storeIn(cache, envelope);
    TestContent damaged = TestContent.of("damaged", CHUNK_BYTES, Edited.random(3, LENGTH));
    damaged.storeIn(cache, envelope);
    String index = "cache/bundles/%s/index".formatted(damaged.layout().root().hex());
    Files.write(folder.resolve(index), new byte[1]);

    assertThat(download(link).transferredBytes()).isBetween(1L, EDITS * 3_000L);
  }

  @Test
  void download_withNothingOlder_speaksAsBefore() {
    assertThat(download(link).reusedBytes()).isEqualTo(0);

    assertThat(link.unusualRequests()).isEqualTo(0);
  }

  @Test
  void download_onOneMachine_comparesNothing() {
    old.storeIn(cache, envelope);

    // The chunks before the first edit are the same in both, and are copied by the cache.
    assertThat(download(Transport.plain()).reusedBytes()).isLessThan(LENGTH / 10);
  }

  @Test
  void download_besideOtherComponents_tellsNobodyWhatTheyHave() throws IOException {
    old.storeIn(cache, envelopeOf("acme.other"));

    assertThat(download(link).reusedBytes()).isLessThan(LENGTH / 10);

    assertThat(link.unusualRequests()).isEqualTo(0);
  }

  @Test
  void download_ofAVersionThatHasNothingInCommon_soonAsksForWholeChunksOnly() {
    TestContent.of("other", CHUNK_BYTES, Edited.random(3, LENGTH)).storeIn(cache, envelope);

    assertThat(download(link).reusedBytes()).isEqualTo(0);

    assertThat(link.unusualRequests()).isBetween(1, edited.layout().chunkCount() / 2);
  }

  @Test
  void download_besideRottenBytes_fetchesThemToo() throws IOException {
    old.storeIn(cache, envelope);
    Path file = cache.open(old.layout().root()).orElseThrow().contentFiles().getFirst();
    try (FileChannel content =
        FileChannel.open(TestContent.writable(file), StandardOpenOption.WRITE)) {
      // Half of each chunk is damaged, so that their order does not matter: a session stops
      // comparing if its first chunks are wholly missing.
      for (int at = 0; at + CHUNK_BYTES <= LENGTH; at += CHUNK_BYTES) {
        content.write(ByteBuffer.allocate(CHUNK_BYTES / 2), at);
      }
    }

    assertThat(download(link).reusedBytes()).isBetween(LENGTH / 3L, LENGTH / 2L);
  }

  @Test
  void download_overALinkThatCosts_takesFromTheBudgetWhatCame() {
    old.storeIn(cache, envelope);
    Source peer = first.source(root, link);
    ByteBudget budget =
        new ByteBudget(
            peer.id(),
            new ByteBudget.Limit(2 * LENGTH, Duration.ofDays(1)),
            folder.resolve("budgets"),
            InstantSource.system());

    DownloadReport report = download(List.of(new MeteredPeer(peer, budget)));

    assertThat(budget.usedBytes()).isEqualTo(report.transferredBytes()).isLessThan(LENGTH / 10);
  }
}
