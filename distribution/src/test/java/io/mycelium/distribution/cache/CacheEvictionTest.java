package io.mycelium.distribution.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.TestBundles;
import io.mycelium.distribution.cache.CacheException.Reason;
import io.mycelium.distribution.trust.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real cache of three bundles that is full. */
class CacheEvictionTest {
  private static final CacheLimits LIMITS =
      new CacheLimits(30_000, 0, 10, 64 << 20, 64 << 20, Duration.ofHours(1));
  private static final Optional<Copies.Holders> PLENTY = Optional.of(new Copies.Holders(4, 4));

  private final TestContent first = TestContent.of(1, 1_000, 10_000);
  private final TestContent second = TestContent.of(2, 1_000, 10_000);
  private final TestContent third = TestContent.of(3, 1_000, 10_000);
  private final TestContent fourth = TestContent.of(4, 1_000, 10_000);
  private final Set<Digest> loaded = new HashSet<>();
  private final List<Eviction> evicted = new ArrayList<>();
  private List<ContentRelease> releases = List.of();
  private Optional<Copies.Holders> copies = PLENTY;
  private Instant now = Instant.parse("2026-03-01T10:00:00Z");
  private long free = 1_000_000;
  private Executor behind = Runnable::run;
  private ComponentDiskCache cache;

  @TempDir private Path folder;

  private ComponentDiskCache open(Path... keptTrees) {
    RetentionPorts keeping =
        new RetentionPorts(
            new RetentionRules(RetentionPolicy.DEFAULT, Map.of(), 2),
            root -> releases,
            loaded::contains,
            root -> copies,
            evicted::add);
    return new ComponentDiskCache(
        folder,
        LIMITS,
        new CachePorts(
            path -> free,
            disk -> Extents.ofWholeFiles(),
            () -> 0,
            () -> now,
            keeping,
            task -> behind.execute(task)),
        Set.of(keptTrees));
  }

  @BeforeEach
  void fill() {
    cache = open();
    for (TestContent each : List.of(first, second, third)) {
      now = now.plusSeconds(60);
      each.storeIn(cache);
    }
  }

  @AfterEach
  void close() {
    cache.close();
  }

  private List<Digest> roots() {
    return cache.holdings().stream().map(Holding::root).toList();
  }

  @Test
  void unpackedCopy_countsUntilItsRelease_andEvictsOrIsRefused() {
    loaded.addAll(List.of(first.layout().root(), third.layout().root()));

    Runnable release = cache.setAside(first.layout(), 9_000);

    assertThat(roots()).containsExactlyInAnyOrderElementsOf(loaded);
    assertThat(new DiskUsageTracker(cache).measure().setAsideBytes()).isEqualTo(9_000);
    assertThatThrownBy(() -> cache.setAside(third.layout(), 9_000))
        .hasMessageContainingAll("needed=9000 used=29000", "mycelium.cache.max-bytes");
    assertThatThrownBy(() -> fourth.storeIn(cache)).hasMessageContaining("does not fit");
    release.run();
    release.run();
    fourth.storeIn(cache);
    assertThat(new DiskUsageTracker(cache).measure().setAsideBytes()).isZero();
  }

  @Test
  void begin_whenTheCacheIsFull_evictsTheLeastRecentlyUsedAlsoAfterAReopening() {
    now = now.plusSeconds(60);
    cache.cancelCleanup(first.layout().root());
    cache.close();
    cache = open();

    fourth.storeIn(cache);

    assertThat(roots())
        .containsExactlyInAnyOrder(
            first.layout().root(), third.layout().root(), fourth.layout().root());
    assertThat(evicted)
        .singleElement()
        .matches(eviction -> eviction.root().equals(second.layout().root()))
        .matches(eviction -> eviction.complete() && eviction.freedBytes() == 10_000)
        .matches(eviction -> eviction.why().startsWith("LEAST_RECENTLY_USED: last used at 2026"));
    assertThat(cache.counters().evictions()).isEqualTo(1);
    assertThat(cache.counters().evictedBytes()).isEqualTo(10_000);
  }

  @Test
  void eviction_namesAllReleasesThatHadTheContent() {
    releases =
        List.of(
            new ContentRelease(new ComponentId("a"), Version.parse("1.0.0"), Duration.ZERO, false),
            new ContentRelease(new ComponentId("b"), Version.parse("2.0.0"), Duration.ZERO, true));
    fourth.storeIn(cache);

    assertThat(evicted).singleElement().extracting(Eviction::releases).isEqualTo(releases);
  }

  @Test
  void begin_whenTheCacheIsFull_keepsWhatWasInUseUntilAMomentAgo() {
    now = now.plusSeconds(60);
    cache.scheduleCleanup(first.layout().root(), now.plusSeconds(600));

    fourth.storeIn(cache);

    assertThat(evicted).extracting(Eviction::root).containsExactly(second.layout().root());
  }

  @Test
  void begin_whenNothingMayGo_isRefusedAndNamesWhatHoldsIt() {
    loaded.add(first.layout().root());
    cache.pin(second.layout().root());
    copies = Optional.of(new Copies.Holders(1, 0));

    assertThatExceptionOfType(CacheException.class)
        .isThrownBy(() -> cache.begin(fourth.layout(), TestContent.envelope()).close())
        .withMessageContainingAll(
            "needed=10000",
            "used=30000",
            "sample-1 (it is loaded in a slot)",
            "sample-2 (it is pinned)",
            "sample-3 (1 other nodes have it, min-copies is 2)")
        .matches(e -> e.reason() == Reason.LIMIT);
    assertThat(roots()).hasSize(3);
    assertThat(evicted).isEmpty();
  }

  @Test
  void begin_whenTheDiskIsFull_evictsToo() {
    free = 0;
    // What is deleted becomes free at once.
    RetentionPorts keeping =
        new RetentionPorts(
            RetentionRules.DEFAULT, loaded::contains, root -> copies, gone -> free += 10_000);
    cache.close();
    cache =
        new ComponentDiskCache(
            folder,
            new CacheLimits(1L << 30, 0, 10, 64 << 20, 64 << 20, Duration.ofHours(1)),
            new CachePorts(
                path -> free,
                disk -> Extents.ofWholeFiles(),
                () -> 0,
                () -> now,
                keeping,
                Runnable::run));

    cache.begin(fourth.layout(), TestContent.envelope()).close();

    assertThat(roots()).doesNotContain(first.layout().root()).hasSize(3);
  }

  @Test
  void begins_atTheSameTime_neverReserveMoreThanThereIs() throws Exception {
    List<TestContent> coming = new ArrayList<>();
    for (int seed = 10; seed < 18; seed++) {
      coming.add(TestContent.of(seed, 1_000, 10_000));
    }
    CyclicBarrier start = new CyclicBarrier(coming.size());
    List<Partial> begun = new ArrayList<>();
    int refused = 0;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<CompletableFuture<Partial>> all = new ArrayList<>();
      for (TestContent content : coming) {
        all.add(
            CompletableFuture.supplyAsync(
                () -> {
                  await(start);
                  return cache.begin(content.layout(), TestContent.envelope());
                },
                threads));
      }
      for (CompletableFuture<Partial> each : all) {
        try {
          begun.add(each.get(30, TimeUnit.SECONDS));
        } catch (java.util.concurrent.ExecutionException e) {
          assertThat(e.getCause()).hasMessageContaining("it is being fetched");
          refused++;
        }
      }
    }
    begun.forEach(Partial::close);

    assertThat(begun).hasSize(3);
    assertThat(refused).isEqualTo(5);
    assertThat(evicted).hasSize(3);
    assertThat(cache.holdings().stream().mapToLong(Holding::contentBytes).sum())
        .isEqualTo(LIMITS.maxContentBytes());
  }

  private static void await(CyclicBarrier start) {
    try {
      start.await(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void plan_saysBeforehand_whatBeginThenDoes() {
    cache.scheduleCleanup(third.layout().root(), now.minusSeconds(1));
    CachePlan plan = cache.plan(15_000);

    assertThat(plan.deletions())
        .extracting(line -> line.holding().root())
        .containsExactly(third.layout().root(), first.layout().root());
    assertThat(roots()).hasSize(3);

    TestContent large = TestContent.of(5, 1_000, 15_000);
    large.storeIn(cache);
    assertThat(evicted)
        .extracting(Eviction::root)
        .containsExactly(third.layout().root(), first.layout().root());
  }

  @Test
  void plan_forAComponentWithALimit_saysWhatGoesForThat() throws IOException {
    ComponentId app = new ComponentId("acme.app");
    RetentionPolicy limited = new RetentionPolicy(0, Duration.ZERO, false, 15_000);
    RetentionPorts keeping =
        new RetentionPorts(
            new RetentionRules(RetentionPolicy.DEFAULT, Map.of(app, limited), 0),
            loaded::contains,
            root -> copies,
            evicted::add);
    cache.close();
    cache =
        new ComponentDiskCache(
            folder.resolve("another"),
            LIMITS,
            new CachePorts(
                path -> free,
                disk -> Extents.ofWholeFiles(),
                () -> 0,
                () -> now,
                keeping,
                Runnable::run));
    byte[] envelope = envelopeOf(app);
    first.storeIn(cache, envelope);

    assertThat(cache.plan(10_000).deletions()).isEmpty();
    assertThat(cache.plan(Optional.of(app), 10_000).deletions())
        .extracting(CachePlan.Line::reason)
        .containsExactly(CachePlan.Reason.OVER_BUDGET);
    second.storeIn(cache, envelope);
    assertThat(evicted).extracting(Eviction::root).containsExactly(first.layout().root());
  }

  private byte[] envelopeOf(ComponentId component) throws IOException {
    Path bundle =
        TestBundles.write(
            folder,
            TestBundles.declaration(component.value(), "1.0.0"),
            Map.of("a", "a"),
            TestKeys.PUBLISHER);
    try (BundleReader reader = BundleReader.open(bundle)) {
      return reader.envelope();
    }
  }

  @Test
  void plan_ofWhatIsLargerThanTheCache_doesNotFit() {
    assertThat(cache.plan(30_001).fits()).isFalse();
    assertThat(cache.plan(30_001).deletions()).isEmpty();
    assertThat(cache.plan(0).fits()).isTrue();
  }

  @Test
  void remove_ofWhatIsLoaded_isRefused() {
    loaded.add(first.layout().root());

    assertThat(cache.remove(first.layout().root())).isEqualTo(RemoveOutcome.LOADED);
    assertThat(roots()).hasSize(3);
  }

  @Test
  void usage_ofTwoVersionsWithTheSameChunks_countsThemOnce() {
    cache.remove(second.layout().root());
    cache.remove(third.layout().root());
    byte[] changed = first.bytes().clone();
    changed[4_500]++;
    TestContent.of("sample-next", 1_000, changed).storeIn(cache);
    cache.begin(fourth.layout(), TestContent.envelope()).close();

    DiskUsage usage = new DiskUsageTracker(cache).measure();

    assertThat(usage.bundles()).isEqualTo(2);
    assertThat(usage.contentBytes()).isEqualTo(20_000);
    assertThat(usage.distinctBytes()).isEqualTo(11_000);
    assertThat(usage.duplicateBytes()).isEqualTo(9_000);
    assertThat(usage.sharedBytes()).isZero();
    assertThat(usage.fileBytes()).isGreaterThan(20_000);
    assertThat(usage.setAsideBytes()).isEqualTo(10_000);
    assertThat(usage.limitBytes()).isEqualTo(30_000);
  }

  @Test
  void tree_isMadeOnce_andCountsUntilItsBundleIsEvicted() throws IOException {
    Digest root = first.layout().root();
    loaded.addAll(List.of(root, third.layout().root()));
    assertThatThrownBy(
            () ->
                cache.tree(
                    first.layout(),
                    root,
                    9_000,
                    draft -> Files.createDirectory(draft.resolve("half")).resolve("missing")))
        .isInstanceOf(IOException.class);
    assertThat(new DiskUsageTracker(cache).measure().setAsideBytes()).isZero();

    Path tree = unusedTree(first, 1, 9_000);
    CachedTree used = cache.tree(first.layout(), key(1), 9_000, draft -> draft.resolve("missing"));

    assertThat(tree).isEmptyDirectory().isEqualTo(used.path());
    assertThatThrownBy(() -> fourth.storeIn(cache)).hasMessageContaining("does not fit");
    used.release().run();
    loaded.remove(root);
    fourth.storeIn(cache);
    assertThat(tree).doesNotExist();
    assertThat(new DiskUsageTracker(cache).measure().setAsideBytes()).isZero();
  }

  private static Digest key(int number) {
    return Digest.of(new byte[number]);
  }

  private Path unusedTree(TestContent content, int key, long bytes) throws IOException {
    CachedTree tree = cache.tree(content.layout(), key(key), bytes, draft -> draft);
    tree.release().run();
    return tree.path();
  }

  /** Leaves 10,000 bytes of room beside two bundles that no other node has. */
  private void keepTwoLastCopies() {
    assertThat(cache.remove(third.layout().root())).isEqualTo(RemoveOutcome.REMOVED);
    copies = Optional.of(new Copies.Holders(0, 0));
  }

  @Test
  void unusedTrees_ofLastCopies_makeRoom_theOldestFirst_andOnlyIfThatHelps() throws IOException {
    keepTwoLastCopies();
    Path older = unusedTree(first, 1, 4_000);
    Path newer = unusedTree(second, 1, 4_000);

    assertThatThrownBy(() -> cache.setAside(first.layout(), 11_000))
        .isInstanceOf(CacheException.class);
    assertThat(cache.plan(10_000).fits()).isTrue();
    assertThat(older).exists();
    cache.setAside(first.layout(), 5_000).run();
    assertThat(older).doesNotExist();
    assertThat(newer).exists();
    fourth.storeIn(cache);

    assertThat(newer).doesNotExist();
    assertThat(roots()).hasSize(3);
  }

  @Test
  void newTree_replacesTheUnusedOneOfItsBundle() throws IOException {
    keepTwoLastCopies();
    Path old = unusedTree(first, 1, 6_000);

    assertThat(unusedTree(first, 2, 6_000)).exists();
    assertThat(old).doesNotExist();
  }

  @Test
  void keptTree_outlivesItsProcess_andIsCountedAtItsNextLoad() throws IOException {
    keepTwoLastCopies();
    Path kept = cache.tree(first.layout(), key(1), 3_000, draft -> draft).path();
    Path file = Files.writeString(kept.resolve("file"), "in use");
    Path beside = unusedTree(first, 2, 3_000);
    cache.close();

    cache = open(kept);
    assertThat(beside).doesNotExist();
    assertThat(cache.keptTree(kept)).isPresent();
    assertThat(unusedTree(first, 1, 3_000)).isEqualTo(kept);
    cache.dropTrees(first.layout().root());

    assertThat(file).exists();
    assertThat(new DiskUsageTracker(cache).measure().setAsideBytes()).isEqualTo(3_000);
  }

  @Test
  void dropTrees_sparesThoseInUse() throws IOException {
    keepTwoLastCopies();
    CachedTree used = cache.tree(first.layout(), key(1), 3_000, draft -> draft);
    Path unused = unusedTree(first, 2, 3_000);

    cache.dropTrees(first.layout().root());

    assertThat(used.path()).exists();
    assertThat(unused).doesNotExist();
    assertThat(new DiskUsageTracker(cache).measure().setAsideBytes()).isEqualTo(3_000);
  }

  @Test
  void tree_forWhichTheDiskHasNoRoom_isRefused() {
    keepTwoLastCopies();
    free = 8_999;
    assertThatThrownBy(() -> unusedTree(first, 1, 9_000))
        .hasMessageContainingAll("no space for", "needed=9000 free=8999", "free space on");
  }

  @Test
  void disk_thatFillsUpDuringTheUnpacking_isNamed_andNothingIsLeft() throws IOException {
    keepTwoLastCopies();
    List<Path> written = new ArrayList<>();
    assertThatThrownBy(
            () ->
                cache.tree(
                    first.layout(),
                    key(1),
                    9_000,
                    draft -> {
                      written.add(Files.createFile(draft.resolve("half")));
                      free = 0;
                      throw new IOException("the unpacker failed");
                    }))
        .isInstanceOfSatisfying(
            CacheException.class, e -> assertThat(e.reason()).isEqualTo(Reason.DISK_FULL))
        .hasMessageContainingAll("filled up", "needed=9000", "free space on");

    assertThat(written.getFirst()).doesNotExist();
    free = 9_000;
    assertThat(unusedTree(first, 1, 9_000)).isEmptyDirectory();
  }

  @Test
  void trees_areDeletedInTheBackground_afterARemovalAndAtAStart() throws IOException {
    keepTwoLastCopies();
    Path removed = unusedTree(first, 1, 1_000);
    Path left = unusedTree(second, 1, 1_000);
    List<Runnable> deletions = new ArrayList<>();
    behind = deletions::add;

    assertThat(cache.remove(first.layout().root())).isEqualTo(RemoveOutcome.REMOVED);
    assertThat(removed).doesNotExist();
    assertThat(deletions).hasSize(1);
    deletions.removeFirst().run();
    cache.close();
    cache = open();
    assertThat(left).doesNotExist();
    deletions.removeFirst().run();

    assertThat(folder.resolve("bundles")).isDirectoryNotContaining("glob:**.trees");
  }
}
