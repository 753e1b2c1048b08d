package io.mycelium.distribution.file;

import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished uploads to one node. An upload is named by its file, so any client can continue
 * it, also after a restart. Thread-safe.
 */
public final class FileUploads {
  /** How long an upload can be continued after its last part. */
  public static final Duration KEPT = Duration.ofHours(24);

  private final FileFolder folder;
  private final Path uploads;
  private final Map<Path, Upload> open = new ConcurrentHashMap<>();

  /** The uploads into this folder. */
  public FileUploads(FileFolder folder) {
    this.folder = folder;
    this.uploads = folder.root().resolve("uploads");
  }

  private static final class Upload {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition advanced = lock.newCondition();
    private @Nullable FileDraft draft;
  }

  /**
   * Appends a part that begins where the upload ends, and ignores any other. The last part moves
   * the file into the folder. An empty part only reserves the room.
   *
   * @return where the next part must begin; the file's size once it is verified and on disk
   */
  public long write(StoredFile file, long offset, byte[] part) {
    if (offset + part.length > file.sizeBytes()) {
      throw new FileStoreException(
          Reason.INVALID,
          "a part of %d bytes at %d ends behind the file's size of %d; correct the offset or the size"
              .formatted(part.length, offset, file.sizeBytes()));
    }
    Path path = path(file);
    Upload upload = open.computeIfAbsent(path, _ -> new Upload());
    upload.lock.lock();
    try {
      if (!upload.equals(open.get(path))) {
        // The upload has ended while this part waited.
        return write(file, offset, part);
      }
      return write(upload, path, file, offset, part);
    } catch (IOException e) {
      throw FileStoreException.io("store the upload of file " + file.digest(), e);
    } finally {
      upload.advanced.signalAll();
      upload.lock.unlock();
    }
  }

  /** Waits until an open upload has reached an offset or has ended, for at most this long. */
  public void awaitOffset(StoredFile file, long offset, Duration limit) {
    Path path = path(file);
    Upload upload = open.get(path);
    if (upload == null) {
      return;
    }
    upload.lock.lock();
    try {
      long leftNanos = limit.toNanos();
      while (leftNanos > 0
          && upload.equals(open.get(path))
          && upload.draft != null
          && upload.draft.writtenBytes() < offset) {
        leftNanos = upload.advanced.awaitNanos(leftNanos);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw FileStoreException.io("wait for a part of file " + file.digest(), e);
    } finally {
      upload.lock.unlock();
    }
  }

  private Path path(StoredFile file) {
    return uploads.resolve(file.digest() + "-" + file.sizeBytes());
  }

  private long write(Upload upload, Path path, StoredFile file, long offset, byte[] part)
      throws IOException {
    boolean goesOn = false;
    try {
      if (folder.has(file)) {
        return file.sizeBytes();
      }
      FileDraft draft = upload.draft;
      if (draft == null) {
        Files.createDirectories(uploads);
        draft = new FileDraft(folder, path, file.sizeBytes());
        upload.draft = draft;
      }
      if (offset == draft.writtenBytes()) {
        draft.append(part, part.length);
      }
      if (draft.writtenBytes() >= file.sizeBytes()) {
        return draft.commit(file, folder.nowMs()).sizeBytes();
      }
      Files.setLastModifiedTime(path, FileTime.fromMillis(folder.nowMs()));
      goesOn = true;
      return draft.writtenBytes();
    } finally {
      if (!goesOn) {
        end(path, upload);
      }
    }
  }

  private void end(Path path, Upload upload) throws IOException {
    try (FileDraft _ = upload.draft) {
      Files.deleteIfExists(path);
    } finally {
      open.remove(path, upload);
    }
  }

  /** Deletes the uploads that have had no part for this time. */
  public void dropIdle(Duration idle) {
    if (Files.notExists(uploads)) {
      return;
    }
    try (Stream<Path> files = Files.list(uploads)) {
      for (Path path : files.toList()) {
        dropIdle(path, folder.nowMs() - idle.toMillis());
      }
    } catch (IOException e) {
      throw FileStoreException.io("delete abandoned uploads", e);
    }
  }

  private void dropIdle(Path path, long sinceMs) throws IOException {
    Upload upload = open.computeIfAbsent(path, _ -> new Upload());
    // An upload that needs room calls this with its own lock held.
    if (!upload.lock.isHeldByCurrentThread() && upload.lock.tryLock()) {
      try {
        if (upload.equals(open.get(path)) && path.toFile().lastModified() <= sinceMs) {
          end(path, upload);
        }
      } finally {
        upload.lock.unlock();
      }
    }
  }
}
