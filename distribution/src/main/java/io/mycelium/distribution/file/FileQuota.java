package io.mycelium.distribution.file;

import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Counts the room that the files of a node take, and refuses what does not fit. Thread-safe. */
public final class FileQuota {
  /** A file counts in whole blocks, so the quota also bounds the number of files. */
  private static final int BLOCK_BYTES = 4096;

  private final Path folder;
  private FileLimits limits;
  private final FreeSpace freeSpace;
  private final Set<Room> reserved = new HashSet<>();
  private final List<Long> hugeSizes = new ArrayList<>();
  private long storedBytes;

  FileQuota(Path folder, FileLimits limits, FreeSpace freeSpace) {
    this.folder = folder;
    this.limits = limits;
    this.freeSpace = freeSpace;
  }

  /** The room for a file that is arriving. */
  public final class Room implements AutoCloseable {
    private final long bytes;
    private volatile long writtenBytes;

    private Room(long bytes) {
      this.bytes = bytes;
    }

    /** Records how many bytes of the file are on disk now. */
    void written(long total) {
      writtenBytes = total;
    }

    @Override
    public void close() {
      synchronized (FileQuota.this) {
        reserved.remove(this);
      }
    }
  }

  static long blocks(long sizeBytes) {
    return Math.ceilDiv(sizeBytes, BLOCK_BYTES) * BLOCK_BYTES;
  }

  /** Whether a file of this size, above 10 GiB, is stored or arriving. */
  public synchronized boolean holdsHuge(long sizeBytes) {
    return hugeSizes.contains(sizeBytes)
        || reserved.stream().anyMatch(room -> room.bytes == sizeBytes);
  }

  /** Changes the quota for further files. */
  public synchronized void limit(FileLimits next) {
    limits = next;
  }

  synchronized void added(long sizeBytes) {
    storedBytes += blocks(sizeBytes);
    if (FileChunks.isHuge(sizeBytes)) {
      hugeSizes.add(sizeBytes);
    }
  }

  synchronized void removed(long sizeBytes) {
    storedBytes -= blocks(sizeBytes);
    hugeSizes.remove(Long.valueOf(sizeBytes));
  }

  /** Why files of this total size do not fit, of which so much is written; empty if they do. */
  synchronized Optional<String> refusal(int files, long sizeBytes, long writtenBytes) {
    String what = files == 1 ? "a file" : "a group of files";
    long used = storedBytes + reserved.stream().mapToLong(room -> blocks(room.bytes)).sum();
    if (used + blocks(sizeBytes) > limits.maxBytes()) {
      return Optional.of(
          "no room for %s of %d bytes: the node's files take %d of %d bytes; raise mycelium.files.max-bytes, as with 'mycelium config set files.max-bytes %dGiB', or shorten mycelium.files.retention"
              .formatted(
                  what,
                  sizeBytes,
                  used,
                  limits.maxBytes(),
                  Math.ceilDiv(used + 2 * sizeBytes, 1L << 30)));
    }
    long free =
        usableBytes() - reserved.stream().mapToLong(room -> room.bytes - room.writtenBytes).sum();
    return sizeBytes - writtenBytes <= free - limits.keepFreeBytes()
        ? Optional.empty()
        : Optional.of(
            "no room for %s of %d bytes: the node's disk has %d bytes free, and mycelium.files.keep-free is %d; free space on it"
                .formatted(what, sizeBytes, Math.max(0, free), limits.keepFreeBytes()));
  }

  private long usableBytes() {
    try {
      return freeSpace.usableBytes(folder);
    } catch (IOException e) {
      throw FileStoreException.io("measure the free space", e);
    }
  }

  synchronized Room reserve(int files, long sizeBytes, long writtenBytes) {
    Optional<String> refusal = refusal(files, sizeBytes, writtenBytes);
    if (refusal.isPresent()) {
      throw new FileStoreException(Reason.NO_ROOM, refusal.get());
    }
    Room room = new Room(sizeBytes);
    room.written(writtenBytes);
    reserved.add(room);
    return room;
  }
}
