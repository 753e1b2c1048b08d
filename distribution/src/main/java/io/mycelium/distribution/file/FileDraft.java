package io.mycelium.distribution.file;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A file that is written in order and hashed meanwhile. For one thread at a time. */
final class FileDraft implements AutoCloseable {
  private static final long FORCE_EVERY_BYTES = 32 << 20;

  /** The most bytes of a resumed draft that one request hashes, so that it ends in time. */
  private static final long CATCH_UP_BYTES = 256 << 20;

  private final FileFolder folder;
  private final Path path;
  private final long sizeBytes;
  private final FileHash hash;
  private final FileQuota.Room room;
  private final long resumedBytes;
  private CompletableFuture<Void> forcing = CompletableFuture.completedFuture(null);
  private long forcedBytes;

  /** Reserves room for the whole file, and continues what {@code path} holds already. */
  FileDraft(FileFolder folder, Path path, long sizeBytes) throws IOException {
    this.folder = folder;
    this.path = path;
    this.sizeBytes = sizeBytes;
    this.hash = new FileHash(sizeBytes, false);
    boolean resumed = Files.exists(path);
    this.resumedBytes = resumed ? Files.size(path) : 0;
    this.room = folder.reserve(1, sizeBytes, resumedBytes);
    try {
      if (!resumed) {
        Files.createFile(path);
      }
    } catch (IOException e) {
      room.close();
      throw e;
    }
  }

  static long regularSize(Path file) throws IOException {
    BasicFileAttributes found =
        Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!found.isRegularFile() || found.size() > StoredFile.MAX_BYTES) {
      throw new FileStoreException(
          Reason.INVALID,
          found.isRegularFile()
              ? "%s has %d bytes; the limit is %d (1 TiB), so split or compress it"
                  .formatted(file.getFileName(), found.size(), StoredFile.MAX_BYTES)
              : "%s is not a regular file; write a copy instead of a link"
                  .formatted(file.getFileName()));
    }
    return found.size();
  }

  /** Stores a file of this size; {@code mayMove} is as in {@link FileStore#addAll}. */
  static StoredFile store(
      FileFolder folder, Path file, long sizeBytes, BooleanSupplier mayMove, Progress progress)
      throws IOException {
    Path path = folder.newDraft();
    boolean isMoved = mayMove.getAsBoolean() && linked(path, file);
    try (FileDraft draft = new FileDraft(folder, path, sizeBytes)) {
      if (isMoved) {
        trim(path);
        draft.forceSoon();
        FileHash.read(path, draft.hash::update, progress);
      } else {
        FileHash.read(file, draft::append, progress);
      }
      return draft.commit(null, folder::newCopy);
    } finally {
      Files.deleteIfExists(path);
    }
  }

  /**
   * Gives a file with one name and no attributes of a user a second name. Unlike a rename, that
   * leaves the original for another try. False across file systems, or where the links or
   * attributes can't be counted.
   */
  private static boolean linked(Path draft, Path file) {
    try {
      if (!Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS).equals(1)
          || !Files.readAttributes(file, "user:*", LinkOption.NOFOLLOW_LINKS).isEmpty()) {
        return false;
      }
      Files.createLink(draft, file);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false;
    }
  }

  /** Frees the blocks that a program has allocated beyond the end, and replaces its permissions. */
  private static void trim(Path path) throws IOException {
    var _ = path.toFile().setWritable(true);
    try (RandomAccessFile open = new RandomAccessFile(path.toFile(), "rw")) {
      // FileChannel.truncate does nothing for the same length.
      open.setLength(open.length());
    }
    Files.setPosixFilePermissions(path, InlineFiles.READ_ONLY.value());
  }

  /** Hashes more of what a resumed draft held; true if nothing is left, so that it can grow. */
  boolean catchUp() throws IOException {
    if (writtenBytes() < resumedBytes) {
      FileHash.read(
          path, writtenBytes(), writtenBytes() + CATCH_UP_BYTES, hash::update, Progress.NONE);
    }
    return writtenBytes() >= resumedBytes;
  }

  /** The bytes that are written and hashed. */
  long writtenBytes() {
    return hash.hashedBytes();
  }

  void append(byte[] bytes, int length) throws IOException {
    if (writtenBytes() + length > sizeBytes) {
      throw new FileStoreException(
          Reason.INVALID,
          "the file has grown beyond its %d bytes; store it when nothing writes to it"
              .formatted(sizeBytes));
    }
    try (OutputStream out = Files.newOutputStream(path, StandardOpenOption.APPEND)) {
      out.write(bytes, 0, length);
    }
    hash.update(bytes, length);
    room.written(writtenBytes());
    if (writtenBytes() - forcedBytes >= FORCE_EVERY_BYTES && forcing.isDone()) {
      awaitForce();
      forcedBytes = writtenBytes();
      forceSoon();
    }
  }

  private void forceSoon() {
    forcing = CompletableFuture.runAsync(this::force, Thread::startVirtualThread);
  }

  private void force() {
    try {
      DurableFile.force(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits for the force and reports its failure, since a disk may report success for the next
   * attempt.
   */
  private void awaitForce() throws IOException {
    try {
      forcing.join();
    } catch (CompletionException e) {
      throw new IOException("the disk has not kept what was written: " + e.getCause(), e);
    }
  }

  /** Moves the file into the folder, unless it differs from the one that is expected. */
  StoredFile commit(@Nullable StoredFile expected, Function<StoredFile, FileCopy> times)
      throws IOException {
    StoredFile file = hash.finish();
    if (file.sizeBytes() != sizeBytes || (expected != null && !expected.equals(file))) {
      throw new FileStoreException(
          Reason.INVALID,
          "expected %d bytes%s, but got %d with the digest %s; the file may have changed meanwhile, so send it again"
              .formatted(
                  sizeBytes,
                  expected == null ? "" : " with the digest " + expected.digest(),
                  file.sizeBytes(),
                  file.digest()));
    }
    awaitForce();
    folder.commit(new FileFolder.Verified(path, times.apply(file), hash.lists()));
    return file;
  }

  /** Deletes the draft unless it was committed, and releases its reserved room. */
  @Override
  public void close() throws IOException {
    room.close();
    Files.deleteIfExists(path);
  }
}
