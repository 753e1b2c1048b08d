package io.mycelium.distribution.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.SmallDisk;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.software.Software;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two versions of a file of which a part in the middle changed, on real file systems. */
@Tag("disks")
class LinuxExtentsTest {
  private static final int MIB = 1 << 20;
  private static final int CHUNK = 64 << 10;
  private static final int LENGTH = 16 * MIB + 100;

  /** Tables of the file system, the manifests and notes. */
  private static final long BESIDE = MIB / 2;

  private final TestContent first = TestContent.of(1, CHUNK, LENGTH);
  private final TestContent second = changed(first);

  @TempDir private Path folder;

  private static TestContent changed(TestContent content) {
    byte[] bytes = content.bytes().clone();
    System.arraycopy(TestContent.of(2, CHUNK, MIB).bytes(), 0, bytes, 4 * MIB, MIB);
    return TestContent.of("changed", CHUNK, bytes);
  }

  private SmallDisk mount(Path where, String type, String debianPackage, String options)
      throws IOException {
    List<String> format =
        Stream.concat(
                Stream.of(Software.program("mkfs." + type, debianPackage)),
                Stream.of(options.split(" ")))
            .toList();
    SmallDisk disk = SmallDisk.formatted(format, folder.resolve("image"), where);
    return disk;
  }

  @ParameterizedTest
  @CsvSource({
    "btrfs, btrfs-progs, --quiet, true",
    "xfs, xfsprogs, -q, true",
    "xfs, xfsprogs, -q -m reflink=0, false"
  })
  void diskUsage_isWhatTheFileSystemSays(
      String type, String debianPackage, String options, boolean shares) throws IOException {
    Path where = Files.createDirectory(folder.resolve("disk"));
    try (SmallDisk disk = mount(where, type, debianPackage, options);
        ComponentDiskCache cache = new ComponentDiskCache(where, CacheLimits.defaults())) {
      long empty = disk.usedBytes();
      first.storeIn(cache);
      second.storeIn(cache);

      DiskUsage usage = new DiskUsageTracker(cache).measure();
      assertThat(usage.sharedBytes()).isEqualTo(shares ? LENGTH - MIB : 0);
      assertThat(usage.duplicateBytes()).isEqualTo(shares ? 0 : LENGTH - MIB);
      assertThat(disk.usedBytes() - empty).isCloseTo(usage.diskBytes(), within(BESIDE));

      long freed = cache.freedBytes(second.layout().root());
      long before = disk.usedBytes();
      assertThat(cache.remove(second.layout().root())).isEqualTo(RemoveOutcome.REMOVED);
      // A file system may free what a deleted file had a little later.
      await()
          .untilAsserted(
              () -> assertThat(before - disk.usedBytes()).isCloseTo(freed, within(BESIDE)));
      cache.open(first.layout().root()).orElseThrow().verify();
    }
  }

  @ParameterizedTest
  @CsvSource({"btrfs, btrfs-progs, --quiet", "xfs, xfsprogs, -q"})
  void bundles_thatComeAtTheSameTime_takeWhatTheyHaveInCommonOnce(
      String type, String debianPackage, String options) throws IOException {
    Path where = Files.createDirectory(folder.resolve("disk"));
    try (SmallDisk disk = mount(where, type, debianPackage, options);
        ComponentDiskCache cache = new ComponentDiskCache(where, CacheLimits.defaults())) {
      long empty = disk.usedBytes();
      try (Partial partial = cache.begin(second.layout(), TestContent.envelope())) {
        first.storeIn(cache);
        for (int i = 0; i < second.layout().chunkCount(); i++) {
          assertThat(partial.write(i, second.chunk(i))).isInstanceOf(ChunkVerdict.Written.class);
        }
        cache.complete(second.layout().root());
      }

      DiskUsage usage = new DiskUsageTracker(cache).measure();
      assertThat(usage.duplicateBytes()).isZero();
      // A file system may free what was replaced a little later.
      await()
          .untilAsserted(
              () ->
                  assertThat(disk.usedBytes() - empty)
                      .isCloseTo(usage.diskBytes(), within(BESIDE)));
      cache.open(first.layout().root()).orElseThrow().verify();
      cache.open(second.layout().root()).orElseThrow().verify();
    }
  }

  @Test
  void bundle_thatSharesChunks_isThereAfterAPowerLoss() throws IOException {
    Path where = Files.createDirectory(folder.resolve("disk"));
    try (SmallDisk disk = mount(where, "xfs", "xfsprogs", "-q")) {
      try (ComponentDiskCache cache = new ComponentDiskCache(where, CacheLimits.defaults())) {
        first.storeIn(cache);
        second.storeIn(cache);
      }
      disk.cut(folder.resolve("image"));

      try (ComponentDiskCache cache = new ComponentDiskCache(where, CacheLimits.defaults())) {
        cache.open(first.layout().root()).orElseThrow().verify();
        cache.open(second.layout().root()).orElseThrow().verify();
        assertThat(new DiskUsageTracker(cache).measure().duplicateBytes()).isZero();
      }
    }
  }
}
