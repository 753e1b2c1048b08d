package io.mycelium.fleet.client;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * The size, time and identity of a local file before it is read. They show afterwards whether
 * something has written to the file meanwhile.
 */
public final class FileStamp {
  private final Path file;
  private final BasicFileAttributes before;

  private FileStamp(Path file) {
    this.file = file;
    this.before = attributes(file);
  }

  /** The stamp of a file now; refuses one that does not exist. */
  public static FileStamp of(Path file) {
    return new FileStamp(file);
  }

  /** Refuses a regular file that has changed since. A pipe is whole once it has ended. */
  public void requireUnchanged() {
    if (!before.isRegularFile()) {
      return;
    }
    BasicFileAttributes now = attributes(file);
    if (now.size() != before.size()
        || !now.lastModifiedTime().equals(before.lastModifiedTime())
        || !Objects.equals(now.fileKey(), before.fileKey())) {
      throw new RefusedException(
          "%s has changed while it was read; wait until nothing writes to it, or give a copy"
              .formatted(file));
    }
  }

  private static BasicFileAttributes attributes(Path file) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class);
    } catch (IOException e) {
      throw FileTransfers.unusable(file, "read", e);
    }
  }
}
