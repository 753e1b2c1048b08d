package io.mycelium.machine.identity;

import io.mycelium.fleet.operator.WardenException;
import java.nio.file.Path;
import java.util.Optional;

/** Keeps a second warden off a fleet directory. */
public final class FleetLock implements AutoCloseable {
  private final LockFile file;

  private FleetLock(LockFile file) {
    this.file = file;
  }

  public static FleetLock take(Path root) {
    DirectoryOwner.require(root);
    return takeAsOwnerOrRoot(root);
  }

  /** Takes the lock for a step after which root hands its files over to the owner. */
  public static FleetLock takeAsOwnerOrRoot(Path root) {
    DirectoryOwner.requireOrRoot(root);
    PrivateFiles.createDirectories(root);
    Path lock = root.resolve("lock");
    Optional<LockFile> taken = LockFile.take(lock);
    DirectoryOwner.handOver(root, lock);
    return taken
        .map(FleetLock::new)
        .orElseThrow(
            () ->
                new WardenException(
                    "another process uses %s (process %s); end it with 'mycelium down --data %s' or"
                            .formatted(root, LockFile.holder(lock), root)
                        + " choose another directory"));
  }

  @Override
  public void close() {
    file.close();
  }
}
