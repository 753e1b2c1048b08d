package io.mycelium.distribution.file;

import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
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
  private volatile Consumer<StoredFile> partArrived = _ -> {};

  /** The uploads into this folder. */
  public FileUploads(FileFolder folder) {
    this(folder, folder.root().resolve("uploads"));
  }

  FileUploads(FileFolder folder, Path uploads) {
    this.folder = folder;
    this.uploads = uploads;
  }

  /** Sets the action after each part but the last. It must not block. */
  public void afterPart(Consumer<StoredFile> action) {
    partArrived = action;
  }

  private static final class Upload {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition advanced = lock.newCondition();
    private @Nullable FileDraft draft;
  }

  /**
   * Appends a part that begins where the upload ends, and ignores any other. The last part moves
   * the file into the folder. An empty part only reserves the room. After a restart, each call
   * hashes more of the bytes that had arrived, and takes no part until all are hashed.
   *
   * @return where the next part must begin; the file's size once it is verified and on disk
   */
  public long write(StoredFile file, long offset, byte[] part) {
    return write(file, offset, part, folder::newCopy);
  }

  private long write(
      StoredFile file, long offset, byte[] part, Function<StoredFile, FileCopy> times) {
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
        return write(file, offset, part, times);
      }
      return write(upload, file, offset, part, times);
    } catch (IOException e) {
      throw FileStoreException.io("store the upload of file " + file.digest(), e);
    } finally {
      upload.advanced.signalAll();
      upload.lock.unlock();
    }
  }

  /**
   * Waits until an open upload has reached an offset or has ended, for at most this long.
   *
   * @return its offset; 0 if it has ended
   */
  public long awaitOffset(StoredFile file, long offset, Duration limit) {
    Path path = path(file);
    Upload upload = open.get(path);
    if (upload == null) {
      return 0;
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
      return upload.equals(open.get(path)) && upload.draft != null
          ? upload.draft.writtenBytes()
          : 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw FileStoreException.io("wait for a part of file " + file.digest(), e);
    } finally {
      upload.lock.unlock();
    }
  }

  /** Whether an upload of this file is open. */
  public boolean isOpen(StoredFile file) {
    return open.containsKey(path(file));
  }

  /** Whether an upload of a file of this size has begun, also before a restart. */
  public boolean hasBegun(long sizeBytes) {
    String[] names = uploads.toFile().list((_, name) -> name.endsWith("-" + sizeBytes));
    return names != null && names.length > 0;
  }

  /** A reader that continues an upload with {@code source}, which is the file or its beginning. */
  public FileReader continuing(StoredFile file, StoredFile source) {
    long start = caughtUp(file, folder::newCopy);
    return FileReader.unverified(
        source, start, appending(file, start, folder::newCopy, Progress.NONE));
  }

  /** A reader that completes an upload with verified chunks, and gives it the times of a copy. */
  public FileReader completing(FileCopy copy, ContentLayout layout, Progress progress) {
    StoredFile file = copy.file();
    long start = caughtUp(file, _ -> copy);
    return new FileReader(
        layout, start, file.sizeBytes(), appending(file, start, _ -> copy, progress));
  }

  /** Where an upload ends, once all that had arrived before a restart is hashed. */
  private long caughtUp(StoredFile file, Function<StoredFile, FileCopy> times) {
    for (long end = 0; ; ) {
      long hashed = write(file, 0, new byte[0], times);
      if (hashed == end) {
        return end;
      }
      end = hashed;
    }
  }

  private OutputStream appending(
      StoredFile file, long start, Function<StoredFile, FileCopy> times, Progress progress) {
    return new OutputStream() {
      private long offset = start;

      @Override
      public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) {
        byte[] part =
            length == bytes.length ? bytes : Arrays.copyOfRange(bytes, from, from + length);
        progress.verified(FileUploads.this.write(file, offset, part, times), file.sizeBytes());
        offset += length;
      }
    };
  }

  Path path(StoredFile file) {
    return uploads.resolve(file.digest() + "-" + file.sizeBytes());
  }

  private long write(
      Upload upload,
      StoredFile file,
      long offset,
      byte[] part,
      Function<StoredFile, FileCopy> times)
      throws IOException {
    Path path = path(file);
    boolean goesOn = false;
    try {
      if (folder.hasReadable(file)) {
        return file.sizeBytes();
      }
      FileDraft draft = upload.draft;
      if (draft == null) {
        Files.createDirectories(uploads);
        draft = new FileDraft(folder, path, file.sizeBytes());
        upload.draft = draft;
      }
      if (draft.catchUp() && offset == draft.writtenBytes()) {
        draft.append(part, part.length);
      }
      if (draft.writtenBytes() >= file.sizeBytes()) {
        return draft.commit(file, times).sizeBytes();
      }
      Files.setLastModifiedTime(path, FileTime.fromMillis(folder.nowMs()));
      goesOn = true;
      partArrived.accept(file);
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

  /** Deletes an upload, unless a part is being written. */
  public void drop(StoredFile file) {
    try {
      dropIdle(path(file), Long.MAX_VALUE);
    } catch (IOException e) {
      throw FileStoreException.io("delete the upload of file " + file.digest(), e);
    }
  }

  /** Deletes the uploads that have had no part for this time. */
  public void dropIdle(Duration idle) {
    try {
      for (Path path : folder.entries(uploads)) {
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
