package io.mycelium.distribution.cache;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.OlderContent;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The list of a cache's bundles, complete or partial. Not thread-safe. */
final class Inventory {
  private static final Logger LOG = LoggerFactory.getLogger(Inventory.class);

  /** The most bundles that are searched for the bytes of another. */
  private static final int MAX_LIKE = 16;

  private record Summary(String name, long contentBytes, List<Extent> extents) {}

  private final CacheDirectory directory;
  private final Extents extents;
  private final Trees trees;
  private final Function<Digest, List<ContentRelease>> published;
  private final Map<Digest, Summary> bundles = new HashMap<>();

  /** The sizes of unpacked copies. An unload removes its entry without the lock of the cache. */
  private final Map<Object, Long> copies = new ConcurrentHashMap<>();

  // Read on demand: the envelopes of a full cache are megabytes, too much to read at a start.
  private final Map<Digest, Optional<ContentRelease>> claims = new HashMap<>();

  /**
   * The inventory of a cache directory.
   *
   * @param published gives the releases with a content, as far as the release log is known
   */
  Inventory(
      CacheDirectory directory,
      Extents extents,
      Trees trees,
      Function<Digest, List<ContentRelease>> published) {
    this.directory = directory;
    this.extents = extents;
    this.trees = trees;
    this.published = published;
  }

  /** Scans the disk, and deletes bundles whose files are invalid. */
  void scan() throws IOException {
    trees.dropLeftovers();
    for (BundleFolder folder : directory.bundles()) {
      try {
        ContentLayout layout = folder.layout();
        folder.content(layout).checkLengths();
        add(layout, folder);
      } catch (IOException | IllegalArgumentException e) {
        LOG.warn("a damaged bundle is removed from the cache: {}", e.getMessage());
        folder.delete();
      }
    }
  }

  /** Adds a bundle; called again once its files have their disk blocks. */
  void add(ContentLayout layout, BundleFolder folder) throws IOException {
    bundles.put(
        layout.root(), new Summary(layout.name(), layout.contentBytes(), extents(layout, folder)));
  }

  /** The extents of a bundle's files that other bundles may share. */
  List<Extent> extents(ContentLayout layout, BundleFolder folder) throws IOException {
    return folder.content(layout).extents(layout.ownChunks(), extents);
  }

  /** Forgets a deleted bundle, and drops its trees. */
  void remove(Digest root) throws IOException {
    bundles.remove(root);
    claims.remove(root);
    trees.dropAll(root);
  }

  /** Forgets the bundles whose folders another process has deleted. */
  private void forgetDeleted() throws IOException {
    for (Digest root : List.copyOf(bundles.keySet())) {
      if (Files.notExists(directory.bundle(root).path())) {
        LOG.warn("bundle {} has disappeared from the cache", root);
        remove(root);
      }
    }
  }

  Trees trees() {
    return trees;
  }

  /** Counts an unpacked copy until the result is run. */
  Runnable addCopy(long bytes) {
    Object copy = new Object();
    copies.put(copy, bytes);
    return () -> copies.remove(copy);
  }

  boolean contains(Digest root) {
    return bundles.containsKey(root);
  }

  int size() {
    return bundles.size();
  }

  /**
   * The bytes of all bundles, trees and unpacked copies; shared content counts once.
   *
   * @param here the extents that an incoming bundle shares or shared with them, which count too
   */
  long usedBytes(List<Extent> here) {
    long bytes =
        here.stream().mapToLong(Extent::bytes).sum()
            + trees.bytes()
            + copies.values().stream().mapToLong(Long::longValue).sum();
    ExtentCounts counts = new ExtentCounts(here);
    for (Summary each : bundles.values()) {
      bytes += counts.add(each.contentBytes(), each.extents());
    }
    return bytes;
  }

  /** The bytes of these bundles; shared content counts once. */
  long usedBytes(Set<Digest> roots) {
    ExtentCounts counts = new ExtentCounts();
    return bundles.entrySet().stream()
        .filter(each -> roots.contains(each.getKey()))
        .mapToLong(each -> counts.add(each.getValue().contentBytes(), each.getValue().extents()))
        .sum();
  }

  /**
   * The bytes that deleting a bundle would free.
   *
   * @param here the extents that an incoming bundle shares with cached ones
   */
  long bytesOnlyOf(Digest root, List<Extent> here) {
    Summary summary = bundles.get(root);
    if (summary == null) {
      return 0;
    }
    ExtentCounts counts = new ExtentCounts(here);
    bundles.values().forEach(each -> counts.add(each.contentBytes(), each.extents()));
    return trees.bytes(root) + counts.remove(summary.contentBytes(), summary.extents());
  }

  /**
   * Opens other complete bundles: those of the same components first, and among them the newest
   * first.
   */
  List<OlderContent> like(Digest root) {
    return like(root, each -> true);
  }

  /** Like {@link #like}, but without the bundles of other components. */
  List<OlderContent> versionsLike(Digest root) {
    return like(root, each -> isOfSameComponent(each, root));
  }

  private record Found(Digest root, Instant since) {}

  private List<OlderContent> like(Digest root, Predicate<Digest> counts) {
    return bundles.keySet().stream()
        .filter(each -> !each.equals(root) && directory.bundle(each).isComplete())
        .filter(counts)
        .flatMap(each -> read(each, folder -> new Found(each, folder.readTimes().since())))
        .sorted(
            Comparator.comparing((Found each) -> !isOfSameComponent(each.root(), root))
                .thenComparing(Found::since, Comparator.reverseOrder())
                .thenComparing(Found::root))
        .flatMap(each -> read(each.root(), Inventory::open))
        .limit(MAX_LIKE)
        .toList();
  }

  private static OlderContent open(BundleFolder folder) throws IOException {
    ContentLayout layout = folder.layout();
    return new SharedContent(folder, layout, () -> ChunkSet.all(layout.chunkCount()), null);
  }

  @FunctionalInterface
  private interface FolderReading<T> {
    T of(BundleFolder folder) throws IOException;
  }

  /** Empty if the bundle can't be read: reuse is an optimization and must not fail a download. */
  private <T> Stream<T> read(Digest root, FolderReading<T> reading) {
    try {
      return Stream.of(reading.of(directory.bundle(root)));
    } catch (IOException e) {
      LOG.warn("bundle {} can't be searched for reusable content: {}", root, e.toString());
      return Stream.empty();
    }
  }

  private boolean isOfSameComponent(Digest one, Digest other) {
    return !Collections.disjoint(
        ContentRelease.components(releases(one)), ContentRelease.components(releases(other)));
  }

  /** All bundles by root. */
  List<Holding> holdings() throws IOException {
    forgetDeleted();
    List<Holding> holdings = new ArrayList<>();
    for (Map.Entry<Digest, Summary> each : bundles.entrySet()) {
      BundleFolder folder = directory.bundle(each.getKey());
      BundleFolder.Times times = folder.readTimes();
      holdings.add(
          new Holding(
              each.getKey(),
              each.getValue().name(),
              each.getValue().contentBytes(),
              folder.isComplete(),
              folder.isPinned(),
              folder.cleanupAt(),
              times.since(),
              times.lastUsed()));
    }
    holdings.sort((a, b) -> a.root().compareTo(b.root()));
    return holdings;
  }

  /** All bundles, with the facts that eviction depends on. */
  List<StoredBundle> stored(RetentionPorts keeping, Predicate<Digest> fetching) throws IOException {
    forgetDeleted();
    List<StoredBundle> stored = new ArrayList<>();
    for (Holding holding : holdings()) {
      Digest root = holding.root();
      stored.add(
          new StoredBundle(
              holding.plus(trees.bytes(root)),
              releases(root),
              keeping.loaded().test(root),
              fetching.test(root),
              keeping.copies().of(root),
              Objects.requireNonNull(bundles.get(root)).extents()));
    }
    return stored;
  }

  /** The releases that have a bundle's content. */
  List<ContentRelease> releases(Digest root) {
    return releases(root, claims.computeIfAbsent(root, this::claim));
  }

  /** The releases that have the content of an incoming bundle with this envelope. */
  List<ContentRelease> releases(Digest root, byte[] envelope) {
    return releases(root, claim(envelope));
  }

  /** After a restart the log may not be known yet, and then the envelope has to do. */
  private List<ContentRelease> releases(Digest root, Optional<ContentRelease> claimed) {
    List<ContentRelease> known = published.apply(root);
    return Stream.concat(
            known.stream(),
            claimed.stream()
                .filter(
                    own -> known.stream().map(ContentRelease::name).noneMatch(own.name()::equals)))
        .toList();
  }

  private Optional<ContentRelease> claim(Digest root) {
    try {
      return claim(Files.readAllBytes(directory.bundle(root).envelope()));
    } catch (IOException e) {
      LOG.warn("bundle {} has no envelope that can be read: {}", root, e.toString());
      return Optional.empty();
    }
  }

  private static Optional<ContentRelease> claim(byte[] envelope) {
    try {
      return Optional.of(ContentRelease.of(ComponentSignatureVerifier.claim(envelope), false));
    } catch (VerificationException e) {
      return Optional.empty();
    }
  }
}
