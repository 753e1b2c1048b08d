package io.mycelium.distribution.file;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheException;
import io.mycelium.distribution.cache.CacheLimits;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.PeerFinder;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.download.TransferException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import io.mycelium.distribution.swarm.TransferLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Downloads files from peers into a folder. A large file that many nodes want goes through the
 * swarm and a cache of its own, where they can already get its chunks. Thread-safe.
 */
public final class FileDownloads implements AutoCloseable {
  private final FileFolder folder;
  private final RandomGenerator random;
  private final LongSupplier nanos;
  private final FileUploads early;
  private final Map<Digest, Supplier<SharedContent>> beginnings = new ConcurrentHashMap<>();
  private volatile @Nullable Incoming incoming;

  private record Incoming(ComponentDiskCache cache, ComponentDistributionClient client) {}

  /**
   * Downloads into this folder; {@code random} must be secure, and {@code nanos} times requests.
   */
  public FileDownloads(FileFolder folder, RandomGenerator random, LongSupplier nanos) {
    this.folder = folder;
    this.random = random;
    this.nanos = nanos;
    this.early = new FileUploads(folder, folder.root().resolve("downloads"));
  }

  /**
   * The copies that arrive in order: all that do not go through the swarm. They outlast a restart,
   * until they are dropped as idle.
   */
  public FileUploads early() {
    return early;
  }

  /**
   * Serves the first bytes of an upload during an action. They are unverified, so their name is
   * random: only the node that the action tells it can ask for them.
   */
  public <T> T offering(
      FileUploads uploads, StoredFile file, long bytes, Function<StoredFile, T> action) {
    byte[] name = new byte[Digest.BYTES];
    random.nextBytes(name);
    StoredFile beginning = new StoredFile(Digest.ofRaw(name), bytes);
    ContentLayout layout = FileChunks.withoutDigests(beginning);
    beginnings.put(
        layout.root(),
        () ->
            SharedContent.ofRange(
                folder.hasReadable(file) ? folder.path(file.digest()) : uploads.path(file),
                0,
                layout));
    try {
      return action.apply(beginning);
    } finally {
      beginnings.remove(layout.root());
    }
  }

  /** Opens the cache at its first use, among the drafts, which each start deletes. */
  private synchronized Incoming incoming() {
    Incoming open = incoming;
    if (open == null) {
      CacheLimits usual = CacheLimits.defaults();
      // The folder's quota decides what fits.
      ComponentDiskCache cache =
          new ComponentDiskCache(
              folder.newDraft(),
              new CacheLimits(
                  Long.MAX_VALUE / 2,
                  0,
                  usual.maxBundles(),
                  usual.syncEveryBytes(),
                  usual.maxBacklogBytes(),
                  usual.syncEvery()));
      open =
          new Incoming(
              cache,
              new ComponentDistributionClient(cache, TransferLimits.defaults(), random, nanos));
      incoming = open;
    }
    return open;
  }

  private Optional<ComponentDiskCache> cache() {
    return Optional.ofNullable(incoming).map(Incoming::cache);
  }

  /**
   * Downloads a large file; one caller at a time for each file. The layout comes from a peer and is
   * untrusted, so the whole file is hashed at the end.
   */
  public void download(FileCopy copy, ContentLayout layout, PeerFinder peers, Progress progress) {
    StoredFile file = copy.file();
    try (FileQuota.Room room = folder.reserve(1, file.sizeBytes(), 0)) {
      var _ =
          incoming()
              .client()
              .download(
                  layout,
                  new byte[0],
                  peers,
                  List.of(),
                  (verified, all) -> {
                    room.written(verified);
                    progress.verified(verified, all);
                  });
      commit(
          copy,
          layout,
          incoming().cache().open(layout.root()).orElseThrow().contentFiles().getFirst());
    } catch (TransferException e) {
      throw new FileStoreException(
          e.reason() == TransferException.Reason.CACHE ? Reason.IO : Reason.UNAVAILABLE,
          String.valueOf(e.getMessage()),
          e);
    } catch (IOException | CacheException e) {
      throw FileStoreException.io("store file " + file.digest(), e);
    } finally {
      var _ = cache().map(cache -> cache.remove(layout.root()));
    }
  }

  private void commit(FileCopy copy, ContentLayout layout, Path content) throws IOException {
    FileHash hash = new FileHash(layout.contentBytes(), false);
    FileHash.read(content, hash::update, Progress.NONE);
    if (!hash.finish().equals(copy.file())) {
      throw new FileStoreException(
          Reason.UNAVAILABLE,
          "a node sent other bytes than those of file %s; try again"
              .formatted(copy.file().digest()));
    }
    ByteArrayOutputStream digests = new ByteArrayOutputStream();
    layout.spans().forEach(span -> digests.writeBytes(span.digest().bytes()));
    ChunkHash.Lists lists = new ChunkHash.Lists(hash.lists().checksums(), digests.toByteArray());
    Path draft = folder.newDraft();
    try {
      // Peers may be reading the cache's file.
      Files.createLink(draft, content);
    } catch (UnsupportedOperationException | IOException e) {
      AtomicFile.rename(content, draft);
    }
    try {
      folder.commit(new FileFolder.Verified(draft, copy, lists));
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Whether the file with this root is being downloaded; does not wait for anything. */
  public boolean isOnItsWay(Digest root) {
    return cache().filter(cache -> cache.isOnItsWay(root)).isPresent();
  }

  /** Whether the folder has the file with this root, or it is an offered beginning. */
  public boolean isComplete(Digest root) {
    return beginnings.containsKey(root) || folder.find(FileChunks.root(root)).isPresent();
  }

  /**
   * Opens the available chunks of the complete or partial file with this root, for serving to
   * peers.
   */
  public Optional<SharedContent> share(Digest root) {
    Digest digest = FileChunks.root(root);
    // The peer verifies the chunks, so no connection needs their list.
    return folder
        .find(digest)
        .map(FileCopy::file)
        .map(file -> SharedContent.ofRange(folder.path(digest), 0, FileChunks.withoutDigests(file)))
        .or(() -> cache().flatMap(cache -> cache.share(root)))
        .or(() -> Optional.ofNullable(beginnings.get(root)).map(Supplier::get));
  }

  @Override
  public void close() {
    cache().ifPresent(ComponentDiskCache::close);
  }
}
