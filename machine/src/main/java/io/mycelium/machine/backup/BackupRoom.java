package io.mycelium.machine.backup;

import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Path;

/** Refuses a write that would fill a disk, which may be that of the journal. */
record BackupRoom(FreeSpace space) {
  static final long KEEP_FREE_BYTES = 256L << 20;

  void require(Path folder, long bytes, String remedy) throws IOException {
    long free = space.usableBytes(folder);
    if (free - bytes < KEEP_FREE_BYTES) {
      throw new WardenException(
          "%s has %d MiB free, but the backup needs %d MiB more there, and must leave %d MiB free; %s"
              .formatted(
                  folder, free >> 20, Math.ceilDiv(bytes, 1 << 20), KEEP_FREE_BYTES >> 20, remedy));
    }
  }

  /** The same for the folder of the backups. */
  void require(Path folder, long bytes) throws IOException {
    require(
        folder,
        bytes,
        "free disk space, or set the schedule with a lower --keep or another folder");
  }
}
