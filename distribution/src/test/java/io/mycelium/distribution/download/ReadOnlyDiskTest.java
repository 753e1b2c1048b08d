package io.mycelium.distribution.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.SmallDisk;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.peer.TestPeer;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A download from a peer to a disk that takes nothing more in the middle of it. */
@Tag("disks")
class ReadOnlyDiskTest {
  private static final int CONTENT_BYTES = 12 << 20;
  private static final int SYNC_BYTES = 1 << 20;
  private static final CacheLimits LIMITS =
      new CacheLimits(1L << 30, 0, 10, SYNC_BYTES, SYNC_BYTES, Duration.ofHours(1));

  private final TestContent content = TestContent.of(4, 64 << 10, CONTENT_BYTES);
  private final Digest root = content.layout().root();

  @TempDir private Path folder;

  @Test
  void download_whoseDiskBecomesReadOnly_saysSo_andGoesOnFromWhatWasVerified() throws IOException {
    Path mine = Files.createDirectory(folder.resolve("mine"));
    Path image = folder.resolve("image");
    List<String> format =
        List.of(Software.program("mkfs.ext4", "e2fsprogs"), "-q", "-e", "remount-ro");
    try (TestPeer peer = new TestPeer(1, folder);
        SmallDisk disk = SmallDisk.formatted(format, image, mine)) {
      content.storeIn(peer.cache());

      TransferException stopped = downloadUntilItFails(peer, disk, mine);

      assertThat(stopped.reason()).isEqualTo(TransferException.Reason.CACHE);
      // A write is told why. A force that is under way then is told only that the bytes are lost.
      assertThat(stopped)
          .hasMessageContaining("cannot write chunk")
          .message()
          .containsAnyOf(
              "Read-only file system",
              "the disk has not kept what was written: java.io.IOException: Input/output error");
      DownloadReport before = Objects.requireNonNull(stopped.report());
      assertThat(before.blamed()).isEmpty();

      disk.restart(image);
      try (ComponentDiskCache cache = new ComponentDiskCache(mine, LIMITS)) {
        assertThat(cache.open(root)).isEmpty();
        DownloadReport rest = download(cache, peer, Progress.NONE);
        // What was not forced yet may be lost with the disk, and nothing else.
        assertThat(rest.resumedBytes())
            .isBetween(before.transferredBytes() - 2 * SYNC_BYTES, before.transferredBytes());
        assertThat(rest.resumedBytes() + rest.transferredBytes()).isEqualTo(CONTENT_BYTES);
        cache.open(root).orElseThrow().verify();
      }
    }
  }

  private TransferException downloadUntilItFails(TestPeer peer, SmallDisk disk, Path mine) {
    try (ComponentDiskCache cache = new ComponentDiskCache(mine, LIMITS)) {
      return catchThrowableOfType(
          TransferException.class,
          () ->
              download(
                  cache,
                  peer,
                  (verified, all) -> {
                    if (verified == all / 2) {
                      fail(disk);
                    }
                  }));
    }
  }

  private static void fail(SmallDisk disk) {
    try {
      disk.fail();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private DownloadReport download(ComponentDiskCache cache, TestPeer peer, Progress progress) {
    return new ComponentDistributionClient(
            cache, TransferLimits.defaults(), new SplittableRandom(1), System::nanoTime)
        .download(
            content.layout(),
            TestContent.envelope(),
            List.of(peer.source(root)),
            List.of(),
            progress);
  }
}
