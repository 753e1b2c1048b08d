package io.mycelium.distribution.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.distribution.TestContent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bundles that come at the same time: what they have in common is on the disk once in the end. */
class FetchedTogetherTest {
  private static final int CHUNK = 1_000;
  private static final int LIBRARY = 99;
  private static final CacheLimits LIMITS =
      new CacheLimits(100_000, 0, 10, 64 << 20, 64 << 20, Duration.ofHours(1));

  private final TestContent first = version("one", 1, 1_500, 10_500);
  private final TestContent second = version("two", 2, 2_700, 10_500);

  /** Its library begins as that of the others and goes on. */
  private final TestContent longer = version("longer", 3, 1_100, 14_000);

  private final SharingDisk sharing = new SharingDisk(CHUNK);

  /** Changes of the disk that fail, once. */
  private final Set<String> failing = new HashSet<>();

  private ComponentDiskCache cache;

  @TempDir private Path folder;

  private static TestContent version(String name, int code, int codeBytes, int libraryBytes) {
    return TestContent.ofFiles(name, CHUNK, code, codeBytes, LIBRARY, libraryBytes);
  }

  private ComponentDiskCache open(Extents extents) {
    return new ComponentDiskCache(
        folder,
        LIMITS,
        new CachePorts(
            path -> 1_000_000,
            path -> extents,
            () -> 0,
            InstantSource.system(),
            RetentionPorts.everything(),
            Runnable::run),
        change -> {
          if (failing.remove(change)) {
            throw new IOException("the disk does not answer");
          }
        });
  }

  @BeforeEach
  void start() {
    cache = open(Extents.ofWholeFiles());
  }

  private void shareChunks() {
    cache.close();
    cache = open(sharing);
  }

  @AfterEach
  void close() throws IOException {
    cache.close();
    sharing.close();
  }

  /** One begins before the other is complete, and is complete after it. */
  private void storeTogether(TestContent earlier, TestContent later) {
    storeTogether(earlier, later, () -> {});
  }

  private void storeTogether(TestContent earlier, TestContent later, Runnable between) {
    try (Partial partial = cache.begin(later.layout(), TestContent.envelope())) {
      earlier.storeIn(cache);
      between.run();
      write(later, partial);
      cache.complete(later.layout().root());
    }
  }

  private static void write(TestContent content, Partial partial) {
    for (int i = 0; i < content.layout().chunkCount(); i++) {
      assertThat(partial.write(i, content.chunk(i))).isInstanceOf(ChunkVerdict.Written.class);
    }
  }

  private Path library(TestContent version) {
    return cache.open(version.layout().root()).orElseThrow().contentFiles().get(1);
  }

  private DiskUsage usage() {
    return new DiskUsageTracker(cache).measure();
  }

  private void verify(TestContent... contents) {
    for (TestContent each : contents) {
      cache.open(each.layout().root()).orElseThrow().verify();
    }
    assertThat(folder.resolve("bundles")).isDirectoryNotContaining("glob:**.new");
  }

  @Test
  void library_ofBoth_isThereOnce_andCountsOnce() throws IOException {
    storeTogether(first, second);

    assertThat(Files.isSameFile(library(first), library(second))).isTrue();
    assertThat(usage().diskBytes()).isEqualTo(10_500 + 1_500 + 2_700);
    assertThat(usage().duplicateBytes()).isZero();
    assertThat(cache.freedBytes(first.layout().root())).isEqualTo(1_500);
    assertThat(Files.getPosixFilePermissions(library(second)))
        .doesNotContain(PosixFilePermission.OWNER_WRITE);
    verify(first, second);
  }

  @Test
  void chunks_ofFilesThatDiffer_areThereOnce_whereTheDiskCan() throws IOException {
    shareChunks();

    storeTogether(first, longer);

    assertThat(usage().diskBytes())
        .isEqualTo(1_500 + 10_500 + 1_100 + 4_000)
        .isEqualTo(sharing.usedBytes(folder));
    assertThat(usage().duplicateBytes()).isZero();
    verify(first, longer);
  }

  @Test
  void file_withLittleInCommon_isNotWrittenOnceMore() throws IOException {
    shareChunks();
    TestContent far = version("far", 4, 1_100, 21_000);

    storeTogether(first, far);

    assertThat(usage().duplicateBytes()).as("11,000 more would be written").isEqualTo(10_000);
    assertThat(usage().diskBytes()).isEqualTo(sharing.usedBytes(folder));
  }

  @Test
  void bundle_thatIsLoadedMeanwhile_keepsTheFilesThatItHasOpen() {
    List<Path> loaded = new ArrayList<>();

    storeTogether(
        first,
        second,
        () -> {
          try {
            loaded.add(Files.createLink(folder.resolve("loaded"), library(first)));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });

    assertThat(loaded)
        .allSatisfy(
            file -> {
              assertThat(Files.isSameFile(file, library(first))).isTrue();
              assertThat(Files.isSameFile(file, library(second))).isTrue();
            });
  }

  @Test
  void libraryThatRotsMeanwhile_isMendedForBoth() {
    storeTogether(first, second, () -> rot(library(first)));

    verify(first, second);
    assertThat(usage().duplicateBytes()).isZero();
  }

  private static void rot(Path file) {
    try (RandomAccessFile open = new RandomAccessFile(TestContent.writable(file).toFile(), "rw")) {
      open.seek(5_000);
      int byteThere = open.read();
      open.seek(5_000);
      open.write(byteThere ^ 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void bundleThatGoesMeanwhile_takesNothingAlong() {
    storeTogether(
        first,
        second,
        () -> assertThat(cache.remove(first.layout().root())).isEqualTo(RemoveOutcome.REMOVED));

    verify(second);
    assertThat(usage().diskBytes()).isEqualTo(13_200);
  }

  @Test
  void download_thatWasCutOffWhileAnotherCame_hasTheLibraryOnceWithIt() throws IOException {
    try (Partial partial = cache.begin(second.layout(), TestContent.envelope())) {
      write(second, partial);
    }
    first.storeIn(cache);

    cache.begin(second.layout(), TestContent.envelope());
    cache.complete(second.layout().root());

    assertThat(Files.isSameFile(library(first), library(second))).isTrue();
  }

  @Test
  void libraryThatCouldNotBeReplaced_isThereTwice_untilTheBundleIsMended() throws IOException {
    failing.add("replace file 1");
    storeTogether(first, second);
    DiskUsageTracker tracker = new DiskUsageTracker(cache);
    assertThat(tracker.measure().duplicateBytes()).isEqualTo(10_500);
    verify(first, second);

    BitSet rotten = new BitSet();
    rotten.set(4);
    assertThat(cache.suspect(second.layout().root(), rotten)).isTrue();
    second.storeIn(cache);

    assertThat(tracker.measure().duplicateBytes()).isZero();
  }

  @Test
  void bundle_thatTheDiskDidNotMakeComplete_canBeFetchedAgain() {
    failing.add("complete");
    assertThatExceptionOfType(CacheException.class).isThrownBy(() -> first.storeIn(cache));

    first.storeIn(cache);

    verify(first);
  }

  @Test
  void bundles_thatBecomeCompleteAtOnce_haveTheLibraryOnce() {
    List<TestContent> all =
        List.of(first, second, version("three", 3, 3_100, 10_500), version("four", 4, 900, 10_500));
    List<Partial> begun =
        all.stream().map(each -> cache.begin(each.layout(), TestContent.envelope())).toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(all.size())) {
      List<CompletableFuture<CachedBundle>> coming = new ArrayList<>();
      for (int i = 0; i < all.size(); i++) {
        TestContent content = all.get(i);
        Partial partial = begun.get(i);
        coming.add(
            CompletableFuture.supplyAsync(
                () -> {
                  write(content, partial);
                  return cache.complete(content.layout().root());
                },
                threads));
      }
      coming.forEach(CompletableFuture::join);
    }

    assertThat(usage().duplicateBytes()).isZero();
    verify(all.toArray(TestContent[]::new));
  }
}
