package io.mycelium.distribution.cache;

import static io.mycelium.distribution.cache.CacheException.attempt;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException.Reason;
import io.mycelium.distribution.delta.OlderContent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The bundles on the disk of one node, complete or on their way. One object in one process uses a
 * folder. Safe for use by several threads.
 */
public final class ComponentDiskCache implements AutoCloseable {
  private final CacheDirectory directory;
  private final CacheLimits limits;
  private final CachePorts ports;
  private final Inventory inventory;
  private final CacheCounters counters = new CacheCounters();
  private final Evictor evictor;
  private final FreshlyVerified fresh;
  private final Downloads downloads;

  /** Opens a cache that keeps all, asks the file system for space and uses the system's clock. */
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

  /** The same with something that stands before each change of the disk. */
  ComponentDiskCache(Path folder, CacheLimits limits, CachePorts ports, DiskStep step) {
    this.directory = CacheDirectory.open(folder, step);
    this.limits = limits;
    this.ports = ports;
    Extents extents = ports.extents().apply(directory.path());
    ChunkReuse reuse = new ChunkReuse(directory, extents);
    this.inventory = new Inventory(directory, extents, ports.keeping().releases());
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

  /** Starts or resumes the download of a bundle. */
  public Partial begin(VerifiedManifest manifest) {
    return begin(ContentLayout.of(manifest.manifest()), manifest.envelope());
  }

  /**
   * Starts or resumes the download of a bundle. Space for what is missing is set aside first, and
   * bundles that nothing holds are deleted for it. Files that other bundles have are linked, and
   * chunks that they have in other files are shared if the disk can, else copied.
   *
   * @throws CacheException if it does not fit even so, or somebody fetches it already
   */
  public Partial begin(ContentLayout layout, byte[] envelope) {
    return downloads.begin(layout, envelope);
  }

  /**
   * What would be deleted, and why the rest stays, if a bundle of so many bytes came now.
   *
   * @param comingBytes its content; 0 when none comes
   */
  public CachePlan plan(long comingBytes) {
    return plan(Optional.empty(), comingBytes);
  }

  /** The same for a bundle of a component, which may have a limit of its own. */
  public synchronized CachePlan plan(Optional<ComponentId> component, long comingBytes) {
    return attempt("plan", () -> downloads.room().plan(component, comingBytes));
  }

  /**
   * Counts the unpacked copy of a bundle towards the limit, and deletes other bundles for it.
   *
   * @return ends that; safe to repeat
   * @throws CacheException if the copy does not fit even so
   */
  public synchronized Runnable setAside(ContentLayout layout, long copyBytes) {
    return attempt(
        "make room for " + layout.name(), () -> downloads.room().makeForCopy(layout, copyBytes));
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

  /** What of a bundle can be given to others now, be it complete or on its way. */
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

  /** The same without other components, of which not every peer may learn anything. */
  public synchronized List<OlderContent> versionsLike(Digest root) {
    return inventory.versionsLike(root);
  }

  /** All bundles in the cache, by root. */
  public synchronized List<Holding> holdings() {
    return attempt("list the cache", inventory::holdings);
  }

  /**
   * The releases whose content a bundle in the cache is; one of another component may have brought
   * it.
   */
  public synchronized List<ContentRelease> releases(Digest root) {
    return inventory.contains(root) ? inventory.releases(root) : List.of();
  }

  /** What the cache has done since it was opened. */
  public CacheCounters counters() {
    return counters;
  }

  /** The limits of the cache. */
  public CacheLimits limits() {
    return limits;
  }

  /** The content of these bundles as it is on the disk: what is stored once counts once. */
  synchronized long contentBytesOf(Set<Digest> roots) {
    return inventory.usedBytes(roots);
  }

  /** What all other bundles take beside these. */
  synchronized long contentBytesBeside(Set<Digest> roots) {
    return inventory.usedBytes(List.of()) - inventory.usedBytes(roots);
  }

  /** The content that becomes free when a bundle goes: what no other has too. */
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
   * Chunks of a complete bundle are not what they were: it becomes a download again that lacks
   * them.
   *
   * @return false when it is not complete, or not here, any more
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

  /** Says from when on a bundle may be removed, because its last use ends now. */
  public synchronized void scheduleCleanup(Digest root, Instant from) {
    used(root, Optional.of(from));
  }

  /** From when on a bundle may be removed, if that was said. */
  public synchronized Optional<Instant> cleanupAt(Digest root) {
    return attempt("read the removal time of " + root, () -> directory.bundle(root).cleanupAt());
  }

  /** Takes back {@link #scheduleCleanup}, because the bundle is used again, now. */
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

  /** Why the rules or the floor of copies keep a bundle although its time is over, if they do. */
  public synchronized Optional<String> keptByRules(Digest root) {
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
   * The same at somebody's wish: it is told like a deletion that makes room.
   *
   * @param why for people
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
