package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.download.TransferException.Reason;
import io.mycelium.distribution.peer.BadLink;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.peer.PeerLimits;
import io.mycelium.distribution.peer.TestPeer;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Downloads over real sockets from peers, or through networks, that do what they should not. */
class BadPeersTest {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int CHUNKS = 128;

  private final TestContent content = TestContent.of(6, CHUNK_BYTES, CHUNKS * CHUNK_BYTES);
  private final Digest root = content.layout().root();

  @TempDir Path folder;

  private TestPeer peer;
  private ComponentDiskCache cache;

  @BeforeEach
  void open() {
    peer = new TestPeer(1, folder);
    content.storeIn(peer.cache());
    cache = new ComponentDiskCache(folder.resolve("mine"), CacheLimits.defaults());
  }

  @AfterEach
  void close() {
    cache.close();
    peer.close();
  }

  private DownloadReport download(Source... sources) {
    return new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime)
        .download(
            content.layout(), TestContent.envelope(), List.of(sources), List.of(), Progress.NONE);
  }

  @Test
  void download_throughAProxyThatCutsAfterSomeBytes_fetchesNothingTwice() throws IOException {
    try (BadLink proxy =
        BadLink.cutting(peer.server().address(), CHUNKS / 2 * CHUNK_BYTES + 1_000)) {
      TransferException cut =
          catchThrowableOfType(
              TransferException.class, () -> download(peer.sourceAt(proxy.address(), root)));
      assertThat(cut.reason()).isEqualTo(Reason.NO_SOURCE);
      assertThat(cut).hasMessageContaining("chunks are missing");
      long before = Objects.requireNonNull(cut.report()).transferredBytes();
      // What the cut has left in the buffers of the connection is lost with it.
      assertThat(before).isBetween((long) CHUNK_BYTES, (long) CHUNKS / 2 * CHUNK_BYTES);

      DownloadReport rest = download(peer.source(root));

      assertThat(rest.resumedBytes()).isEqualTo(before);
      assertThat(rest.transferredBytes()).isEqualTo(content.bytes().length - before);
    }
  }

  @Test
  void download_besideAPeerThatNeverAnswers_comesFromTheOther() throws IOException {
    try (TestPeer other = new TestPeer(2, folder);
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      InetSocketAddress nobody =
          new InetSocketAddress(silent.getInetAddress(), silent.getLocalPort());

      DownloadReport report = download(other.sourceAt(nobody, root), peer.source(root));

      assertThat(report.transferredBytes()).isEqualTo(content.bytes().length);
    }
  }

  @Test
  @Timeout(60)
  void download_besideAPeerThatDripsItsChunks_comesFromTheOther() throws IOException {
    // Not so fast that it has given everything before the other has given anything.
    PeerLimits steady = PeerLimits.defaults().withMaxBytesPerSecond(8 << 20);
    try (TestPeer good = new TestPeer(2, folder, steady, Transport.plain());
        BadLink dripping = BadLink.dripping(peer.server().address(), 3 * CHUNK_BYTES + 1_000)) {
      content.storeIn(good.cache());

      DownloadReport report = download(peer.sourceAt(dripping.address(), root), good.source(root));

      assertThat(report.transferredBytes()).isEqualTo(content.bytes().length);
      assertThat(report.sources().get(P2PClient.sourceId(peer.node())))
          .matches(use -> use.chunks() > 0 && use.chunks() <= 3, "it was used, and left behind");
    }
  }
}
