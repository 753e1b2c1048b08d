package io.mycelium.storage.replication;

import io.mycelium.api.ComponentContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * This node's private folder of Unix sockets. It is not in the data directory, whose path may be
 * too long for a socket. {@code vm-manager} derives the gateway's path in the same way.
 */
record Sockets(Path folder) {
  private static final int MAX_PATH_BYTES = 100;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  static Sockets of(ComponentContext context) {
    Path parent = Path.of(context.configuration().text("socket-folder", "/dev/shm"));
    return new Sockets(
        parent.toAbsolutePath().resolve("mycelium-storage-" + context.node().shortForm()));
  }

  Path gateway() {
    return folder.resolve("nbd");
  }

  Path copies() {
    return folder.resolve("copies");
  }

  Path monitor() {
    return folder.resolve("qmp");
  }

  /** Creates the folder, and removes the sockets that a killed node has left. */
  void create() throws IOException {
    if (copies().toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
      throw Wire.unavailable(
          "%s is longer than the %d bytes of a socket's path; choose a shorter socket-folder"
              .formatted(copies(), MAX_PATH_BYTES));
    }
    Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    if (!isPrivate()) {
      throw Wire.unavailable("%s is not this user's private folder; delete it".formatted(folder));
    }
    clear();
  }

  /** Every user can create files in the parent. */
  private boolean isPrivate() {
    try {
      return Files.getPosixFilePermissions(folder, LinkOption.NOFOLLOW_LINKS).equals(OWNER_ONLY)
          && Files.getOwner(folder).equals(Files.getOwner(Path.of("/proc/self/task")));
    } catch (IOException e) {
      return false;
    }
  }

  boolean hasGateway() {
    return isPrivate() && Files.exists(gateway());
  }

  /** The folder stays, so that no other user can make one to which clients would reconnect. */
  void clear() throws IOException {
    for (Path file : List.of(gateway(), copies(), monitor())) {
      Files.deleteIfExists(file);
    }
  }
}
