package io.mycelium.machine.warden;

import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.LockFile;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a second process off a node's directory, whoever started it. The lock is held until the
 * process ends, and can't be released before.
 */
final class NodeLock {
  // Keeps the locks referenced, since a collected channel is closed and releases its lock.
  private static final ConcurrentHashMap<Path, LockFile> HELD = new ConcurrentHashMap<>();

  private NodeLock() {}

  private static Path file(Path directory) {
    return directory.resolve("lock");
  }

  /** Takes the lock for the rest of this process. */
  static void take(Path directory) {
    Path file = file(directory);
    LockFile lock =
        LockFile.take(file)
            .orElseThrow(
                () ->
                    new WardenException(
                        "another process (%s) runs the node in %s; stop it first"
                            .formatted(LockFile.holder(file), directory)));
    HELD.put(directory, lock);
  }

  /** Whether a process holds the lock. */
  static boolean isHeld(Path directory) {
    return LockFile.isHeld(file(directory));
  }
}
