package io.mycelium.machine.identity;

import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a fleet directory from its copies, also on other machines. Copied files get new inodes, and
 * a cloned machine gets a new machine id.
 *
 * @param machineId the file with the machine's id, which may be missing
 */
public record DirectoryOrigin(Path root, Path machineId) {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryOrigin.class);
  private static final String FILE = "origin.json";

  /**
   * The place of a directory.
   *
   * @param machine a digest of the machine's id; empty if it has none
   */
  record Place(long inode, String machine) {}

  /** The origin of a directory on this machine. */
  public static DirectoryOrigin of(Path root) {
    return new DirectoryOrigin(root, Path.of("/etc/machine-id"));
  }

  /** Records the place at the first call. A failure is only logged, since the disk may be full. */
  public void recordOnce() {
    try {
      if (Files.notExists(root.resolve(FILE))) {
        PrivateFiles.write(root.resolve(FILE), place());
      }
    } catch (WardenException e) {
      LOG.warn("the directory's origin is not recorded: {}", e.getMessage());
    }
  }

  /** Whether the directory was copied, or moved to another disk or machine, since the record. */
  public boolean isElsewhere() {
    return PrivateFiles.read(root.resolve(FILE), Place.class)
        .filter(first -> !first.equals(place()))
        .isPresent();
  }

  private Place place() {
    try {
      byte[] id = Files.isReadable(machineId) ? Files.readAllBytes(machineId) : new byte[0];
      // The root may be a mount point, whose inode is the same on every disk.
      long inode = (Long) Files.getAttribute(root.resolve("nodes"), "unix:ino");
      return new Place(inode, id.length == 0 ? "" : UUID.nameUUIDFromBytes(id).toString());
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(root, e), e);
    }
  }
}
