package io.mycelium.machine.backup;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the disks that hold a file. Device numbers do not tell, since each partition, logical
 * volume and subvolume has its own.
 *
 * @param sys the kernel's folder {@code /sys}
 */
public record Disks(Path sys) {
  /** The disks of this machine. */
  public static final Disks SYSTEM = new Disks(Path.of("/sys"));

  /** Whether the loss of one disk can destroy both files; false if one can't be inspected. */
  public boolean overlap(Path one, Path other) {
    try {
      return !Collections.disjoint(of(one), of(other));
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Whether both files are on exactly the same disks; false if one can't be inspected. */
  boolean areSame(Path one, Path other) {
    try {
      return of(one).equals(of(other));
    } catch (IOException unknown) {
      return false;
    }
  }

  private Set<String> of(Path file) throws IOException {
    FileStore mount = Files.getFileStore(file);
    return of((Long) Files.getAttribute(file, "unix:dev"), mount.type(), mount.name());
  }

  /** The disks of a file system, by a file's device number and the mount's type and source. */
  Set<String> of(long device, String type, String source) throws IOException {
    // The layout of dev_t in glibc and musl.
    long major = ((device >> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
    long minor = (device & 0xff) | ((device >> 12) & 0xffffff00L);
    Path numbered = sys.resolve("dev/block/" + major + ":" + minor);
    if (Files.exists(numbered)) {
      return below(numbered);
    }
    if (source.startsWith("/dev/")) {
      // Btrfs numbers its subvolumes itself, but each mount names the device.
      Path node = Files.exists(Path.of(source)) ? Path.of(source).toRealPath() : Path.of(source);
      Path named = sys.resolve("class/block/" + node.getFileName());
      return Files.exists(named) ? below(named) : Set.of(source);
    }
    return Set.of(
        type.equals("zfs") ? "zfs:" + source.replaceFirst("/.*", "") : type + ":" + device);
  }

  private static Set<String> below(Path link) throws IOException {
    Path device = link.toRealPath();
    if (Files.exists(device.resolve("partition"))) {
      return below(device.resolveSibling(""));
    }
    Set<String> disks = new HashSet<>();
    for (Path part : ComponentArchives.list(device.resolve("slaves"))) {
      disks.addAll(below(part));
    }
    return disks.isEmpty() ? Set.of(String.valueOf(device.getFileName())) : disks;
  }
}
