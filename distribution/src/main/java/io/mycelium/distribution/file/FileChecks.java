package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.download.Progress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects damaged copies in a {@link FileFolder}. Thread-safe; it shares the folder's lock.
 *
 * <p>INVARIANT: the lists of a file's chunks are written only from bytes that had its SHA-256, and
 * only SHA-256 decides that a copy is damaged, since a list may be damaged too.
 */
final class FileChecks {
  private static final Logger LOG = LoggerFactory.getLogger(FileChecks.class);

  private final FileFolder folder;
  private final RecentChecks recent;
  private final Map<Digest, CountDownLatch> running = new ConcurrentHashMap<>();
  private final Set<Digest> unreadable = ConcurrentHashMap.newKeySet();
  private final Set<Path> unlistable = ConcurrentHashMap.newKeySet();

  FileChecks(FileFolder folder) {
    this.folder = folder;
    this.recent = new RecentChecks(folder::path, folder::nowMs);
  }

  /** Whether a copy is sound by a recent check, by its checksums, or else by its digest. */
  boolean isSound(StoredFile file, Progress progress) {
    Digest digest = file.digest();
    return FileChunks.isSmall(file)
        ? verify(digest, false, progress)
        : isFresh(digest)
            || alone(
                digest,
                () ->
                    isFresh(digest)
                        || hasItsChecksums(file, progress)
                        || verify(digest, false, progress));
  }

  /** Runs one check of a file at a time, so that the next caller finds its result. */
  private boolean alone(Digest digest, BooleanSupplier check) {
    CountDownLatch mine = new CountDownLatch(1);
    try {
      for (CountDownLatch other; (other = running.putIfAbsent(digest, mine)) != null; ) {
        other.await();
      }
      return check.getAsBoolean();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw FileStoreException.io("wait for the check of file " + digest, e);
    } finally {
      running.remove(digest, mine);
      mine.countDown();
    }
  }

  boolean isFresh(Digest digest) {
    synchronized (folder) {
      return recent.isFresh(digest);
    }
  }

  /** See {@link RecentChecks#changeMetadata}. */
  void changeMetadata(Digest digest, RecentChecks.Change change) throws IOException {
    synchronized (folder) {
      recent.changeMetadata(digest, change);
    }
  }

  /** A small copy is hashed before each use, so its checks are not recorded. */
  private RecentChecks.Check begin(Digest digest, long sizeBytes) {
    if (sizeBytes <= FileChunks.USUAL_BYTES) {
      return new RecentChecks.Check();
    }
    synchronized (folder) {
      return recent.begin(digest);
    }
  }

  private boolean hasItsChecksums(StoredFile file, Progress progress) {
    Path path = folder.path(file.digest());
    byte[] expected = ChunkList.checksums(path).read();
    Optional<BasicFileAttributes> before = FileFolder.attributes(path);
    if (expected.length == 0 || before.isEmpty()) {
      return false;
    }
    try {
      RecentChecks.Check check = begin(file.digest(), file.sizeBytes());
      ChunkHash chunks = new ChunkHash(file.sizeBytes(), false);
      read(file.digest(), chunks::update, progress);
      synchronized (folder) {
        boolean isSound =
            Arrays.equals(chunks.lists().checksums(), expected)
                && isSame(FileFolder.attributes(path), before.get());
        if (isSound) {
          recent.pass(check, file);
        }
        return isSound;
      }
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException e) {
      throw FileStoreException.io("verify file " + file.digest(), e);
    }
  }

  private void read(Digest digest, FileHash.Sink sink, Progress progress) throws IOException {
    try {
      FileHash.read(folder.path(digest), sink, progress);
      unreadable.remove(digest);
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        unreadable.add(digest);
      }
      throw e;
    }
  }

  boolean isUnreadable(Digest digest) {
    return unreadable.contains(digest);
  }

  /** Like {@link FileFolder#find}, but a failure also marks the copy as unreadable. */
  Optional<FileCopy> inspect(Digest digest) {
    try {
      return folder.find(digest);
    } catch (FileStoreException e) {
      if (unreadable.add(digest)) {
        LOG.warn("this node's copy of a file is unreadable: {}", e.getMessage());
      }
      throw e;
    }
  }

  /** The same, but empty after a failure. */
  Optional<FileCopy> inspectOrSkip(Digest digest) {
    try {
      return inspect(digest);
    } catch (FileStoreException _) {
      return Optional.empty();
    }
  }

  /** The entries of a folder, which may be missing. A failure marks it as unlistable. */
  List<Path> list(Path listed) {
    try (Stream<Path> files = Files.notExists(listed) ? Stream.empty() : Files.list(listed)) {
      List<Path> entries = files.toList();
      unlistable.remove(listed);
      return entries;
    } catch (IOException | UncheckedIOException e) {
      if (unlistable.add(listed)) {
        LOG.warn("{} can't be listed: {}", listed, e.toString());
      }
      throw FileStoreException.io("list " + listed, e);
    }
  }

  /** The same, but empty after a failure. */
  List<Path> listOrSkip(Path listed) {
    try {
      return list(listed);
    } catch (FileStoreException _) {
      return List.of();
    }
  }

  /** See {@link FileFolder#unlistable}. */
  List<Path> unlistable() {
    List.copyOf(unlistable).forEach(this::listOrSkip);
    return unlistable.stream().sorted().toList();
  }

  /** See {@link FileFolder#unreadable}. */
  List<Digest> unreadable() {
    unreadable.removeIf(digest -> Files.notExists(folder.path(digest)));
    return unreadable.stream().sorted(Comparator.comparing(Digest::hex)).toList();
  }

  private static boolean isSame(Optional<BasicFileAttributes> now, BasicFileAttributes read) {
    return now.isPresent() && Objects.equals(now.get().fileKey(), read.fileKey());
  }

  /** Hashes a copy and rewrites its lists, or deletes it; {@code digests} also adds that list. */
  boolean verify(Digest digest, boolean digests, Progress progress) {
    Path path = folder.path(digest);
    Optional<BasicFileAttributes> before = FileFolder.attributes(path);
    if (before.isEmpty()) {
      return false;
    }
    try {
      RecentChecks.Check check = begin(digest, before.get().size());
      FileHash hash =
          new FileHash(before.get().size(), digests || ChunkList.digests(path).exists());
      read(digest, hash::update, progress);
      synchronized (folder) {
        return verified(check, digest, before.get(), hash);
      }
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw FileStoreException.io("verify file " + digest, e);
    }
  }

  private boolean verified(
      RecentChecks.Check check, Digest digest, BasicFileAttributes read, FileHash hash)
      throws IOException {
    Optional<BasicFileAttributes> now = FileFolder.attributes(folder.path(digest));
    if (!isSame(now, read)) {
      // A file that has replaced this one meanwhile was verified.
      return now.isPresent();
    }
    if (read.size() <= StoredFile.MAX_BYTES) {
      StoredFile file = hash.finish();
      if (file.digest().equals(digest)) {
        noteVerified(check, file, hash.lists());
        return true;
      }
    }
    LOG.warn("this node's copy of file {} is damaged, and is deleted", digest);
    folder.delete(digest, read.size());
    folder.deletions().noteDamage(digest, read.lastModifiedTime().toMillis());
    return false;
  }

  /** Records that a new copy has its digest. The caller holds the folder's lock. */
  void noteVerified(StoredFile file, ChunkHash.Lists lists) throws IOException {
    unreadable.remove(file.digest());
    noteVerified(begin(file.digest(), file.sizeBytes()), file, lists);
  }

  private void noteVerified(RecentChecks.Check check, StoredFile file, ChunkHash.Lists lists)
      throws IOException {
    if (!FileChunks.isSmall(file)) {
      Path path = folder.path(file.digest());
      ChunkList.checksums(path).write(lists.checksums(), folder::newDraft);
      ChunkList.digests(path).write(lists.digests(), folder::newDraft);
      recent.pass(check, file);
    }
  }

  /** See {@link FileFolder#chunks}. */
  byte[] chunks(StoredFile file, boolean digests) {
    if (FileChunks.isSmall(file)) {
      return file.digest().bytes();
    }
    Path path = folder.path(file.digest());
    byte[] checksums = digests ? new byte[0] : ChunkList.checksums(path).read();
    return checksums.length > 0 ? checksums : ChunkList.digests(path).read();
  }

  /** Any list of a file's chunks. A missing one is built first, unless the file is huge. */
  byte[] builtChunks(StoredFile file) {
    byte[] list = chunks(file, false);
    return list.length == 0
            && !FileChunks.isHuge(file.sizeBytes())
            && alone(
                file.digest(),
                () -> chunks(file, false).length > 0 || verify(file.digest(), false, Progress.NONE))
        ? chunks(file, false)
        : list;
  }
}
