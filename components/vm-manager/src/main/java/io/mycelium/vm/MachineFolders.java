package io.mycelium.vm;

import io.mycelium.api.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The folders of this node's guests and replicas on a memory file system, one for each id. */
final class MachineFolders {
  static final String RAM = "ram";
  static final String PID = "pid";
  static final String QMP = "qmp";
  static final String CONSOLE = "console";
  static final String CONSOLE_LOG = "console.log";
  static final String QEMU_LOG = "qemu.log";

  /** A folder without a process that nobody has touched for this long is left over. */
  static final Duration MAX_IDLE = Duration.ofSeconds(15);

  private final Path root;
  private final InstantSource clock;

  MachineFolders(Path memoryFolder, NodeId node, InstantSource clock) {
    this.root =
        memoryFolder.toAbsolutePath().resolve("mycelium-vm-" + node.value().substring(0, 12));
    this.clock = clock;
  }

  Path of(String id) {
    return root.resolve(id);
  }

  /** Creates the folder if the node has room for this much guest memory. */
  synchronized void create(String id, long memoryBytes) throws IOException {
    if (Files.isDirectory(of(id))) {
      return;
    }
    var ownerOnly = PosixFilePermissions.fromString("rwx------");
    Files.createDirectories(root, PosixFilePermissions.asFileAttribute(ownerOnly));
    // Every user can create files in the parent.
    if (!Files.getPosixFilePermissions(root, LinkOption.NOFOLLOW_LINKS).equals(ownerOnly)
        || !Files.getOwner(root).equals(Files.getOwner(Path.of("/proc/self/task")))) {
      throw new MachineException("%s is not this user's private folder; delete it".formatted(root));
    }
    requireRoom(memoryBytes);
    Files.createDirectory(of(id));
  }

  /**
   * Refuses more guest memory than is free now, or would be if the other guests used all theirs.
   */
  synchronized void requireRoom(long memoryBytes) throws IOException {
    FileStore store = Files.getFileStore(Files.createDirectories(root.resolveSibling("")));
    long promised =
        (Files.isDirectory(root) ? ids() : List.<String>of())
            .stream().mapToLong(id -> of(id).resolve(RAM).toFile().length()).sum();
    long space = Math.clamp(store.getTotalSpace() - promised, 0, store.getUsableSpace());
    long available =
        Math.clamp(memoryBytes("MemTotal:") - promised, 0, memoryBytes("MemAvailable:"));
    if (memoryBytes > Math.min(space, available)) {
      throw new MachineException.NoRoom(
          "the machine needs %d MiB, but this node has %d MiB of memory available and %d MiB free in %s; lower 'memory' or choose another node"
              .formatted(memoryBytes >> 20, available >> 20, space >> 20, root.getParent()));
    }
  }

  private static long memoryBytes(String field) throws IOException {
    return Files.readAllLines(Path.of("/proc/meminfo")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** Whether a QEMU runs in the folder, under this slot or another. */
  boolean hasProcess(String id) {
    try {
      String pid = Files.readString(of(id).resolve(PID)).strip();
      return Files.isSameFile(Path.of("/proc", pid, "cwd"), of(id));
    } catch (IOException e) {
      return false;
    }
  }

  /** Keeps a folder from being swept. */
  void touch(String id) throws IOException {
    Files.setLastModifiedTime(of(id), FileTime.from(clock.instant()));
  }

  synchronized void delete(String id) {
    try (Stream<Path> files = Files.exists(of(id)) ? Files.walk(of(id)) : Stream.empty()) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
      if (Files.isDirectory(root) && ids().isEmpty()) {
        Files.delete(root);
      }
    } catch (IOException | UncheckedIOException e) {
      // Another slot is changing the folder; the next sweep deletes what is left.
    }
  }

  /** Deletes what killed processes have left. */
  void sweep() {
    try {
      for (String id :
          Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS) ? ids() : List.<String>of()) {
        var idle = Duration.between(Files.getLastModifiedTime(of(id)).toInstant(), clock.instant());
        if (idle.compareTo(MAX_IDLE) > 0 && !hasProcess(id)) {
          delete(id);
        }
      }
    } catch (IOException e) {
      // A folder went away meanwhile; the next sweep sees the rest.
    }
  }

  private List<String> ids() throws IOException {
    try (Stream<Path> folders = Files.list(root)) {
      return folders.map(folder -> folder.getFileName().toString()).toList();
    }
  }
}
