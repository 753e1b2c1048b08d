package io.mycelium.distribution.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reports the free space of a file system. */
@FunctionalInterface
public interface FreeSpace {
  /** The bytes that this process can still write to the file system of a folder. */
  long usableBytes(Path folder) throws IOException;

  /** Asks the file system. */
  static FreeSpace ofFileSystem() {
    return folder -> {
      // A FileStore reads the table of mounts, but only it can tell a failure from a full disk.
      long bytes = folder.toFile().getUsableSpace();
      return bytes > 0 ? bytes : Files.getFileStore(folder).getUsableSpace();
    };
  }
}
