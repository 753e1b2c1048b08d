package io.mycelium.distribution.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file that is only appended to, and made at the first write. It is no channel, since an
 * interrupted reader would close one for all threads. Not thread-safe.
 */
final class GrowingFile {
  private final @Nullable Path path;
  private @Nullable RandomAccessFile file;
  private long end;
  private boolean unforced;

  /**
   * A file that continues at an offset.
   *
   * @param path null for a temporary file, which ends with the process
   */
  GrowingFile(@Nullable Path path, long end) {
    this.path = path;
    this.end = end;
  }

  /** Returns the offset of the bytes. The next write replaces one that has failed. */
  long append(byte[] bytes) throws IOException {
    RandomAccessFile open = open();
    open.seek(end);
    unforced = true;
    open.write(bytes);
    end += bytes.length;
    return end - bytes.length;
  }

  byte[] read(long offset, int length) throws IOException {
    RandomAccessFile open = open();
    byte[] bytes = new byte[length];
    open.seek(offset);
    open.readFully(bytes);
    return bytes;
  }

  void force() throws IOException {
    if (unforced) {
      open().getFD().sync();
      unforced = false;
    }
  }

  /** Frees the file's descriptor until its next use. */
  void close() throws IOException {
    if (file != null) {
      file.close();
      file = null;
    }
  }

  private RandomAccessFile open() throws IOException {
    if (file == null) {
      Path place = path == null ? Files.createTempFile("mycelium-", ".statements") : path;
      Files.createDirectories(place.toAbsolutePath().resolveSibling(""));
      RandomAccessFile opened = new RandomAccessFile(place.toFile(), "rw");
      opened.setLength(end);
      if (path == null) {
        Files.delete(place);
      }
      file = opened;
    }
    return file;
  }
}
