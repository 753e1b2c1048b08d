package io.mycelium.distribution.cache;

import static io.mycelium.distribution.cache.CacheException.attempt;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException.Reason;
import io.mycelium.distribution.delta.OlderContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The disk cache of one node's bundles, complete or partial. Only one instance in one process may
 * use a folder. Thread-safe.
 */
public final class ComponentDiskCache implements AutoCloseable {
  private final CacheDirectory directory;
  private final CacheLimits limits;
  private final CachePorts ports;
  private final Trees trees;
  private final Inventory inventory;
  private final CacheCounters counters = new CacheCounters();
  private final Evictor evictor;
  private final FreshlyVerified fresh;
  private final Downloads downloads;

  /** Opens a cache that evicts nothing, with the system's free space and clock. */
  public ComponentDiskCache(Path folder, CacheLimits limits) {
    this(folder, limits, CachePorts.ofSystem(RetentionPorts.everything()));
  }

  /**
   * Opens a cache and finishes what a crash interrupted.
   *
   * @throws CacheException if another process uses the folder or a newer program wrote it
   */
  public ComponentDiskCache(Path folder, CacheLimits limits, CachePorts ports) {
    this(folder, limits, ports, DiskStep.NONE);
  }

  /**
   * The same, but keeps these trees, which an earlier process has unpacked since the machine's
   * boot.
   */
  public ComponentDiskCache(
      Path folder, CacheLimits limits, CachePorts ports, Set<Path> keptTrees) {
    this(folder, limits, ports, DiskStep.NONE, keptTrees);
  }

  /** Opens a cache with a hook that is called before each change to the disk. */
  ComponentDiskCache(Path folder, CacheLimits limits, CachePorts ports, DiskStep step) {
    this(folder, limits, ports, step, Set.of());
  }

  private ComponentDiskCache(
      Path folder, CacheLimits limits, CachePorts ports, DiskStep step, Set<Path> keptTrees) {
    this.directory = CacheDirectory.open(folder, step);
    this.limits = limits;
    this.ports = ports;
    Extents extents = ports.extents().apply(directory.path());
    ChunkReuse reuse = new ChunkReuse(directory, extents);
    this.trees = new Trees(directory.path(), ports.behind(), keptTrees);
    this.inventory = new Inventory(directory, extents, trees, ports.keeping().releases());
    this.evictor = new Evictor(directory, inventory, ports, counters);
    this.fresh = new FreshlyVerified(ports.nanos());
    this.downloads =
        new Downloads(
            this, new Downloads.Parts(directory, limits, ports, reuse, inventory, evictor, fresh));
    try {
      inventory.scan();
    } catch (IOException e) {
      directory.close();
      throw new CacheException(Reason.IO, "cannot read the cache: %s".formatted(e), e);
    }
  }

  /** Begins a use of a tree that was kept from an earlier process; empty if it is gone. */
  public synchronized Optional<CachedTree> keptTree(Path tree) {
    return trees.use(Trees.rootOf(tree), Trees.keyOf(tree));
  }

  /** Starts or resumes the download of a bundle. */
  public Partial begin(VerifiedManifest manifest) {
    return begin(ContentLayout.of(manifest.manifest()), manifest.envelope());
  }

  /**
   * Starts or resumes the download of a bundle. Space for the missing chunks is reserved first, by
   * evicting bundles if necessary. Files that other bundles have are linked; chunks that they have
   * in other files are shared if the file system supports it, and otherwise copied.
   *
   * @throws CacheException if the bundle does not fit even after evictions, or is already being
   *     downloaded
   */
  public Partial begin(ContentLayout layout, byte[] envelope) {
    return downloads.begin(layout, envelope);
  }

  /**
   * The eviction plan for a bundle of this size if it arrived now.
   *
   * @param comingBytes the size of its content; 0 for no bundle
   */
  public CachePlan plan(long comingBytes) {
    return plan(Optional.empty(), comingBytes);
  }

  /** The eviction plan for a bundle of a component, which may have its own byte budget. */
  public synchronized CachePlan plan(Optional<ComponentId> component, long comingBytes) {
    return attempt("plan", () -> downloads.room().plan(component, comingBytes));
  }

  /**
   * Counts the unpacked copy of a bundle towards the limit, and deletes other bundles for it.
   *
   * @return the action that releases the space; safe to repeat
   * @throws CacheException if the copy does not fit even so
   */
  public synchronized Runnable setAside(ContentLayout layout, long copyBytes) {
    return attempt(
        "make room for " + layout.name(), () -> downloads.room().makeForCopy(layout, copyBytes));
  }

  /** Makes a tree somewhere in an empty folder, and returns its path. */
  @FunctionalInterface
  public interface Unpacking {
    Path into(Path draft) throws IOException;
  }

  /**
   * Begins a use of a tree, which is unpacked unless the cache has it, and counts towards the
   * limit. A new tree replaces the unused ones of its bundle. The caller keeps the bundle loaded,
   * and makes one call for a key at a time.
   *
   * @param key stands for everything but the bundle's content that the tree depends on
   * @throws CacheException if the tree does not fit, or the disk fills up meanwhile
   */
  public CachedTree tree(ContentLayout layout, Digest key, long bytes, Unpacking unpacking)
      throws IOException {
    Digest root = layout.root();
    synchronized (this) {
      Optional<CachedTree> known = trees.use(root, key);
      if (known.isPresent()) {
        trees.count(root, key, bytes);
        return known.get();
      }
      trees.dropUnused(root);
    }
    trees.awaitDeletions();
    Runnable release;
    synchronized (this) {
      release = downloads.room().makeForTree(layout, bytes);
    }
    Path tree = trees.path(root, key);
    Path draft = Path.of(tree + AtomicFile.DRAFT_SUFFIX);
    try {
      trees.awaitDeletions();
      FileTree.delete(draft);
      FileTree.delete(tree);
      AtomicFile.rename(unpacking.into(Files.createDirectories(draft)), tree);
      synchronized (this) {
        release.run();
        return trees.add(root, key, bytes);
      }
    } catch (IOException e) {
      long free = ports.freeSpace().usableBytes(directory.path());
      if (free > limits.keepFreeBytes()) {
        throw e;
      }
      throw new CacheException(
          Reason.DISK_FULL,
          "the disk filled up while %s was unpacked: needed=%d free=%d keepFreeBytes=%d: free space on the file system of %s"
              .formatted(layout.name(), bytes, free, limits.keepFreeBytes(), directory.path()),
          e);
    } finally {
      release.run();
      FileTree.delete(draft);
    }
  }

  /** Deletes the trees of a bundle that are not in use, and keeps the bundle. */
  public synchronized void dropTrees(Digest root) {
    attempt(
        "drop the trees of " + root,
        () -> {
          trees.dropUnused(root);
          return true;
        });
  }

  /**
   * Turns a download of which every chunk is there into a complete bundle.
   *
   * @throws CacheException if chunks are missing or nothing is being downloaded
   */
  public CachedBundle complete(Digest root) {
    return downloads.complete(root);
  }

  /** A complete bundle, or nothing. */
  public synchronized Optional<CachedBundle> open(Digest root) {
    BundleFolder folder = directory.bundle(root);
    if (!folder.isComplete()) {
      return Optional.empty();
    }
    return Optional.of(new CachedBundle(folder, attempt("open " + root, folder::layout), fresh));
  }

  /** Whether a bundle is being fetched; does not wait for anything. */
  public boolean isOnItsWay(Digest root) {
    return downloads.contains(root);
  }

  /** Opens the available chunks of a complete or partial bundle, for serving to peers. */
  public synchronized Optional<SharedContent> share(Digest root) {
    return downloads.share(root);
  }

  /**
   * Other complete bundles that may have bytes of one, the most promising first. Those that can't
   * be read are left out.
   */
  public synchronized List<OlderContent> contentsLike(Digest root) {
    return inventory.like(root);
  }

  /**
   * Like {@link #contentsLike}, but without other components, which not every peer may learn about.
   */
  public synchronized List<OlderContent> versionsLike(Digest root) {
    return inventory.versionsLike(root);
  }

  /** All bundles in the cache, by root. */
  public synchronized List<Holding> holdings() {
    return attempt("list the cache", inventory::holdings);
  }

  /**
   * The releases that have a cached bundle's content. A release of another component may have
   * downloaded it.
   */
  public synchronized List<ContentRelease> releases(Digest root) {
    return inventory.contains(root) ? inventory.releases(root) : List.of();
  }

  /** The cache's counters since it was opened. */
  public CacheCounters counters() {
    return counters;
  }

  /** The limits of the cache. */
  public CacheLimits limits() {
    return limits;
  }

  /** The disk bytes of these bundles' content; shared content counts once. */
  synchronized long contentBytesOf(Set<Digest> roots) {
    return inventory.usedBytes(roots);
  }

  /** The disk bytes that all other bundles take in addition to these. */
  synchronized long contentBytesBeside(Set<Digest> roots) {
    return inventory.usedBytes(List.of()) - inventory.usedBytes(roots);
  }

  /** The bytes that deleting a bundle would free: the content that it shares with no other. */
  public synchronized long freedBytes(Digest root) {
    return inventory.bytesOnlyOf(root, List.of());
  }

  /** The length of all files of a bundle; 0 when it is not here. */
  public synchronized long fileBytes(Digest root) {
    return inventory.contains(root)
        ? attempt("measure " + root, () -> directory.bundle(root).fileBytes())
        : 0;
  }

  /**
   * Marks chunks of a complete bundle as corrupt, which turns it into a download that lacks them.
   *
   * @return false if the bundle is no longer complete, or no longer cached
   */
  synchronized boolean suspect(Digest root, BitSet rotten) {
    BundleFolder folder = directory.bundle(root);
    if (!inventory.contains(root) || !folder.isComplete()) {
      return false;
    }
    return attempt(
        "mark %s as corrupt".formatted(root),
        () -> {
          BitSet perhapsGood = new BitSet();
          perhapsGood.set(0, folder.layout().chunkCount());
          perhapsGood.andNot(rotten);
          folder.markSuspect(perhapsGood);
          return true;
        });
  }

  /** Keeps a bundle from being removed, also over restarts. */
  public synchronized void pin(Digest root) {
    changeBundle(root, folder -> folder.pin(true));
  }

  /** Lets a bundle be removed again. */
  public synchronized void unpin(Digest root) {
    changeBundle(root, folder -> folder.pin(false));
  }

  /** Sets the time from which a bundle may be removed; called when its last use ends. */
  public synchronized void scheduleCleanup(Digest root, Instant from) {
    used(root, Optional.of(from));
  }

  /** The time from which a bundle may be removed, if one was set. */
  public synchronized Optional<Instant> cleanupAt(Digest root) {
    return attempt("read the removal time of " + root, () -> directory.bundle(root).cleanupAt());
  }

  /** Undoes {@link #scheduleCleanup}, and records a use of the bundle now. */
  public synchronized void cancelCleanup(Digest root) {
    used(root, Optional.empty());
  }

  private void used(Digest root, Optional<Instant> cleanup) {
    changeBundle(
        root,
        folder -> {
          folder.cleanupAt(cleanup);
          folder.writeTimes(
              new BundleFolder.Times(folder.readTimes().since(), ports.clock().instant()));
        });
  }

  /** Why the rules or the minimum number of copies keep an expired bundle; empty if they don't. */
  public synchronized Optional<String> keptByRules(Digest root) {
    return keepingRule(root).map(CachePlan.Line::why);
  }

  /** Whether {@code min-copies} keeps a bundle, and no other rule does. */
  public synchronized boolean isKeptOnlyAsCopy(Digest root) {
    return keepingRule(root)
        .filter(line -> line.reason() == CachePlan.Reason.LAST_COPIES)
        .isPresent();
  }

  private Optional<CachePlan.Line> keepingRule(Digest root) {
    return attempt("read the retention rules of " + root, () -> evictor.keptByRules(root));
  }

  /** The bundles whose time for cleanup has come and that are not pinned. */
  public List<Digest> expired(Instant now) {
    return holdings().stream()
        .filter(holding -> !holding.pinned())
        .filter(holding -> holding.cleanupAt().filter(at -> !at.isAfter(now)).isPresent())
        .map(Holding::root)
        .toList();
  }

  /** Removes a bundle, complete or not, unless it is loaded, pinned or being fetched. */
  public synchronized RemoveOutcome remove(Digest root) {
    BundleFolder folder = directory.bundle(root);
    if (!inventory.contains(root)) {
      return RemoveOutcome.ABSENT;
    }
    if (ports.keeping().loaded().test(root)) {
      return RemoveOutcome.LOADED;
    }
    if (downloads.contains(root)) {
      return RemoveOutcome.BUSY;
    }
    if (folder.isPinned()) {
      return RemoveOutcome.PINNED;
    }
    return attempt(
        "remove " + root,
        () -> {
          folder.delete();
          inventory.remove(root);
          return RemoveOutcome.REMOVED;
        });
  }

  /**
   * Like {@link #remove}, for an explicit request; the removal is reported as an eviction.
   *
   * @param why the reason, for display
   */
  public synchronized RemoveOutcome evict(Digest root, String why) {
    Optional<StoredBundle> known =
        attempt(
            "inspect " + root,
            () ->
                inventory.stored(ports.keeping(), downloads::contains).stream()
                    .filter(stored -> stored.holding().root().equals(root))
                    .findFirst());
    long freed = freedBytes(root);
    RemoveOutcome outcome = remove(root);
    if (outcome == RemoveOutcome.REMOVED) {
      known.ifPresent(
          stored -> ports.keeping().evicted().accept(Evictor.eviction(stored, freed, why)));
    }
    return outcome;
  }

  /** Ends all downloads, which can be resumed later, and releases the folder. */
  @Override
  public void close() {
    downloads.close();
  }

  private void changeBundle(Digest root, FolderChange change) {
    if (!inventory.contains(root)) {
      throw new CacheException(Reason.ABSENT, "%s is not in the cache".formatted(root));
    }
    attempt(
        "change " + root,
        () -> {
          change.apply(directory.bundle(root));
          return true;
        });
  }

  @FunctionalInterface
  private interface FolderChange {
    void apply(BundleFolder folder) throws IOException;
  }
}
