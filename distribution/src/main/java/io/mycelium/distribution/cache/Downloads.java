package io.mycelium.distribution.cache;

import static io.mycelium.distribution.cache.CacheException.attempt;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The running downloads of a cache, from the reservation of their space to their completion. Slow
 * steps run without the lock of the cache.
 */
final class Downloads {
  /** The collaborators that are shared with the cache. */
  record Parts(
      CacheDirectory directory,
      CacheLimits limits,
      CachePorts ports,
      ChunkReuse reuse,
      Inventory inventory,
      Evictor evictor,
      FreshlyVerified fresh) {}

  private final Object lock;
  private final CacheDirectory directory;
  private final CacheLimits limits;
  private final CachePorts ports;
  private final ChunkReuse reuse;
  private final Inventory inventory;
  private final FreshlyVerified fresh;
  private final SpaceAllocator room;

  // Concurrent, because a closing download removes itself without the cache's lock: it holds its
  // own lock then, and the cache's lock must be taken first.
  private final Map<Digest, Partial> downloads = new ConcurrentHashMap<>();

  /**
   * Serializes the completion of downloads, so that each finds the bundles completed before it.
   * Taken before the cache's lock.
   */
  private final Object completing = new Object();

  Downloads(Object lock, Parts parts) {
    this.lock = lock;
    this.directory = parts.directory();
    this.limits = parts.limits();
    this.ports = parts.ports();
    this.reuse = parts.reuse();
    this.inventory = parts.inventory();
    this.fresh = parts.fresh();
    this.room =
        new SpaceAllocator(
            new Admission(
                directory.path(),
                limits,
                folder -> inventory.trees().leavingBytes() + ports.freeSpace().usableBytes(folder)),
            inventory,
            parts.evictor(),
            downloads);
  }

  /** The allocator, which keeps the space of these downloads free. */
  SpaceAllocator room() {
    return room;
  }

  boolean contains(Digest root) {
    return downloads.containsKey(root);
  }

  Partial begin(ContentLayout layout, byte[] envelope) {
    return attempt(
        "begin " + layout.name(),
        () -> {
          Partial partial = reserve(layout, envelope);
          try {
            fill(partial);
            return partial;
          } catch (IOException | CacheException e) {
            partial.close();
            throw e;
          }
        });
  }

  private Partial reserve(ContentLayout layout, byte[] envelope) throws IOException {
    synchronized (lock) {
      if (downloads.containsKey(layout.root())) {
        throw new CacheException(
            Reason.BUSY, "%s is being fetched already".formatted(layout.name()));
      }
      BundleFolder folder = directory.bundle(layout.root());
      if (folder.isComplete()) {
        throw new CacheException(Reason.BUSY, "%s is complete already".formatted(layout.name()));
      }
      if (folder.exists() && !folder.layout().isLaidOutAs(layout)) {
        folder.delete();
        inventory.remove(layout.root());
      }
      boolean resumed = folder.exists();
      ChunkSet linked =
          resumed ? ChunkSet.none(layout.chunkCount()) : create(folder, layout, envelope);
      inventory.add(layout, folder);
      Partial.Environment environment =
          new Partial.Environment(
              limits, ports.freeSpace(), ports.nanos(), ports.behind(), this::closed);
      Partial partial = Partial.open(layout, folder, linked, environment);
      if (resumed) {
        // The chunks that it shared are no longer known, so they are looked for again.
        partial.accompany();
      }
      downloads.put(layout.root(), partial);
      return partial;
    }
  }

  /**
   * Hashes the chunks that are present and copies those that other bundles have. This is slow, so
   * it runs without the lock, which would block every peer. If a bundle is deleted while it is
   * read, its remaining chunks are downloaded instead.
   */
  private void fill(Partial partial) throws IOException {
    ContentLayout layout = partial.layout();
    BundleFolder folder = directory.bundle(layout.root());
    partial.recover();
    if (partial.isAccompanied()) {
      partial.adopt(reuse.share(layout, folder, partial.verified()));
    }
    synchronized (lock) {
      inventory.add(layout, folder);
      room.makeFor(partial);
    }
    reuse.fill(partial);
  }

  /** Shares the content that other bundles have first, so that it stays if they are evicted. */
  private ChunkSet create(BundleFolder folder, ContentLayout layout, byte[] envelope)
      throws IOException {
    Set<ComponentId> components =
        ContentRelease.components(inventory.releases(layout.root(), envelope));
    try {
      // An operator may have deleted the whole cache.
      Files.createDirectories(directory.path());
      ChunkSet shared = reuse.begin(layout, folder);
      List<Extent> here = inventory.extents(layout, folder.draft());
      room.makeFor(layout, components, here);
      folder.create(layout, envelope, ports.clock().instant(), shared.count() > 0);
      return shared;
    } catch (IOException | CacheException e) {
      try {
        folder.dropDraft();
      } catch (IOException | UncheckedIOException later) {
        e.addSuppressed(later);
      }
      throw e;
    }
  }

  private void closed(Partial partial) {
    downloads.remove(partial.layout().root(), partial);
  }

  CachedBundle complete(Digest root) {
    synchronized (completing) {
      Partial partial = downloads.get(root);
      if (partial == null) {
        throw new CacheException(Reason.ABSENT, "%s is not being fetched".formatted(root));
      }
      return attempt(
          "complete " + partial.layout().name(),
          () -> {
            partial.finish();
            try {
              BundleFolder folder = directory.bundle(root);
              boolean united = partial.isAccompanied() && reuse.unite(partial.layout(), folder);
              folder.content(partial.layout()).protect();
              return show(partial, folder, united);
            } finally {
              closed(partial);
            }
          });
    }
  }

  private CachedBundle show(Partial partial, BundleFolder folder, boolean united)
      throws IOException {
    synchronized (lock) {
      ContentLayout layout = partial.layout();
      folder.markComplete();
      downloads.values().forEach(Partial::accompany);
      inventory.add(layout, folder);
      // This process has not hashed the chunks of an earlier one, and shared content may have
      // changed
      // since it was hashed.
      if (partial.resumedBytes() == 0 && !partial.hasAdopted() && !united) {
        fresh.note(layout.root(), folder.content(layout).files());
      }
      return new CachedBundle(folder, layout, fresh);
    }
  }

  /** The caller holds the lock of the cache. */
  Optional<SharedContent> share(Digest root) {
    BundleFolder folder = directory.bundle(root);
    Partial partial = downloads.get(root);
    if (partial == null && !folder.isComplete()) {
      return Optional.empty();
    }
    return attempt(
        "share " + root,
        () -> {
          ContentLayout layout = partial == null ? folder.layout() : partial.layout();
          return Optional.of(
              new SharedContent(folder, layout, () -> present(folder, layout), partial));
        });
  }

  /**
   * The chunks of a bundle that can be served now. One that was complete may be a download again,
   * because it is corrupt, or because it was deleted and is fetched anew, perhaps in other files.
   */
  private ChunkSet present(BundleFolder folder, ContentLayout layout) {
    Partial partial = downloads.get(layout.root());
    if (partial != null && partial.layout().files().equals(layout.files())) {
      return partial.verified();
    }
    return partial == null && folder.isComplete()
        ? ChunkSet.all(layout.chunkCount())
        : ChunkSet.none(layout.chunkCount());
  }

  /** Ends all downloads, and releases the folder. */
  void close() {
    synchronized (completing) {
      synchronized (lock) {
        List.copyOf(downloads.values()).forEach(Partial::close);
        directory.close();
      }
    }
  }
}
