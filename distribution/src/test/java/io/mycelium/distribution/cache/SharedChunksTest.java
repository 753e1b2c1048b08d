package io.mycelium.distribution.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bundles with files that differ but begin alike, on a disk that can have that once. */
class SharedChunksTest {
  private static final int CHUNK = 1_000;
  private static final int LIBRARY = 99;
  private static final int MOST_BYTES = 30_000;
  private static final int STEPS = 60;
  private static final CacheLimits LIMITS =
      new CacheLimits(MOST_BYTES, 0, 10, 64 << 20, 64 << 20, Duration.ofHours(1));

  private final TestContent first = version("one", 1, 1_500, 9_000);
  private final TestContent second = version("two", 2, 2_700, 12_500);
  private final SharingDisk disk = new SharingDisk(CHUNK);
  private final List<Eviction> evicted = new ArrayList<>();
  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  private ComponentDiskCache cache;

  @TempDir private Path folder;

  private static TestContent version(String name, int code, int codeBytes, int libraryBytes) {
    return TestContent.ofFiles(name, CHUNK, code, codeBytes, LIBRARY, libraryBytes);
  }

  private ComponentDiskCache open() {
    RetentionPorts keeping =
        new RetentionPorts(
            new RetentionRules(RetentionPolicy.DEFAULT, Map.of(), 0),
            root -> false,
            root -> Optional.empty(),
            evicted::add);
    return new ComponentDiskCache(
        folder,
        LIMITS,
        new CachePorts(
            path -> 1_000_000, path -> disk, () -> 0, () -> now, keeping, Runnable::run));
  }

  @BeforeEach
  void start() {
    cache = open();
  }

  @AfterEach
  void close() throws IOException {
    cache.close();
    disk.close();
  }

  private void store(TestContent content) {
    now = now.plusSeconds(60);
    content.storeIn(cache);
  }

  private DiskUsage usage() {
    return new DiskUsageTracker(cache).measure();
  }

  private Path library(TestContent version) {
    return cache.open(version.layout().root()).orElseThrow().contentFiles().get(1);
  }

  private static void rot(Path file) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(TestContent.writable(file).toFile(), "rw")) {
      open.seek(5_000);
      int byteThere = open.read();
      open.seek(5_000);
      open.write(byteThere ^ 1);
    }
  }

  @Test
  void chunks_ofAFileThatWentOn_areNeitherFetchedNorStoredAgain() throws IOException {
    store(first);
    try (Partial partial = cache.begin(second.layout(), TestContent.envelope())) {
      assertThat(partial.reusedBytes()).isEqualTo(9_000);
      assertThat(partial.missingBytes()).isEqualTo(2_700 + 3_500);
      assertThat(usage().setAsideBytes()).isEqualTo(2_700 + 3_500);
    }
    store(second);

    cache.open(second.layout().root()).orElseThrow().verify();
    assertThat(Files.isSameFile(library(first), library(second))).isFalse();
    for (String when : List.of("now", "after a start")) {
      assertThat(usage().diskBytes()).as(when).isEqualTo(10_500 + 2_700 + 3_500);
      assertThat(usage().sharedBytes()).as(when).isEqualTo(9_000);
      assertThat(usage().duplicateBytes()).as(when).isZero();
      cache.close();
      cache = open();
    }
    assertThat(cache.freedBytes(first.layout().root())).isEqualTo(1_500);
  }

  @Test
  void room_isMadeForWhatIsNotThereYet_alsoWhenTheOtherVersionGoes() {
    store(first);
    store(TestContent.of(7, CHUNK, 14_000));
    // 24,500 bytes are there, 6,200 more come; without the first 1,500 of them are free.
    store(second);

    assertThat(evicted).extracting(Eviction::name).containsExactly("one");
    assertThat(evicted.getFirst().freedBytes()).isEqualTo(1_500);
    assertThat(usage().diskBytes()).isEqualTo(14_000 + 15_200);
    cache.open(second.layout().root()).orElseThrow().verify();
  }

  @Test
  void chunk_thatHasRottedInTheOtherVersion_isFetched() throws IOException {
    store(first);
    rot(library(first));

    try (Partial partial = cache.begin(second.layout(), TestContent.envelope())) {
      assertThat(partial.missingBytes()).isEqualTo(2_700 + 3_500 + CHUNK);
    }
    store(second);
    cache.open(second.layout().root()).orElseThrow().verify();
  }

  @Test
  void download_thatGoesOn_sharesWhatHasComeMeanwhile() {
    cache.begin(second.layout(), TestContent.envelope()).close();
    store(first);
    store(second);

    assertThat(usage().duplicateBytes()).isZero();
    assertThat(usage().diskBytes()).isEqualTo(10_500 + 2_700 + 3_500);
  }

  @Test
  void file_ofSeveralBundles_isNotOverwrittenWithWhatHasRottedElsewhere() throws IOException {
    TestContent third = version("three", 3, 1_100, 9_000);
    TestContent alike = version("alike", 10, 1_100, 12_500);
    // Bundles are looked through by their roots, and the rotten one is to be the first.
    for (int code = 11; alike.layout().root().compareTo(first.layout().root()) > 0; code++) {
      alike = version("alike", code, 1_100, 12_500);
    }
    store(first);
    store(third);
    store(alike);
    assertThat(Files.isSameFile(library(first), library(third))).isTrue();
    rot(library(alike));
    BitSet all = new BitSet();
    all.set(0, third.layout().chunkCount());
    assertThat(cache.suspect(third.layout().root(), all)).isTrue();

    cache.begin(third.layout(), TestContent.envelope()).close();

    cache.open(first.layout().root()).orElseThrow().verify();
  }

  @Test
  void bundles_thatComeAndGoAtRandom_areCountedAsWhatTheyTake() throws IOException {
    long seed = new SplittableRandom().nextLong();
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 0; step < STEPS; step++) {
      String when = "seed %d, step %d".formatted(seed, step);
      List<Digest> there = cache.holdings().stream().map(Holding::root).toList();
      if (!there.isEmpty() && random.nextInt(4) == 0) {
        Digest root = there.get(random.nextInt(there.size()));
        long before = disk.usedBytes(folder);
        long freed = cache.freedBytes(root);
        assertThat(cache.remove(root)).as(when).isEqualTo(RemoveOutcome.REMOVED);
        assertThat(before - disk.usedBytes(folder)).as(when).isEqualTo(freed);
      } else {
        storeSomething(random, step, when);
      }
      assertThat(usage().diskBytes())
          .as(when)
          .isEqualTo(disk.usedBytes(folder))
          .isLessThanOrEqualTo(MOST_BYTES);
      assertThat(usage().duplicateBytes()).as(when).isZero();
    }
    cache.holdings().forEach(each -> cache.open(each.root()).orElseThrow().verify());
  }

  /** One of four libraries, in one of many lengths. */
  private void storeSomething(SplittableRandom random, int step, String name) {
    int[] files = {step, random.nextInt(1, 3_000), LIBRARY + random.nextInt(4), 0};
    files[3] = random.nextInt(1, 12_000);
    store(TestContent.ofFiles(name, CHUNK, files));
  }
}
