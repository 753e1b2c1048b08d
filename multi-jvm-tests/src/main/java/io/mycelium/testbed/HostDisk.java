package io.mycelium.testbed;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The disk of a host: an ext4 file system in a sparse file, mounted only in the host's namespace.
 *
 * @param image the file
 * @param mountPoint where the host sees the file system
 */
record HostDisk(Path image, Path mountPoint) {
  private static final String SIZE = "8G";
  private static final String FILLER = ".filler";

  // From linux/ext4.h.
  private static final long EXT4_IOC_SHUTDOWN = 0x8004587dL;
  private static final int WITHOUT_LOG_FLUSH = 2;

  /** Makes an empty disk, unless the folder has one that is to be kept. */
  static HostDisk create(Path folder, boolean keeps) {
    HostDisk disk = new HostDisk(folder.resolve("disk.img"), folder.resolve("disk"));
    if (keeps && Files.exists(disk.image)) {
      return disk;
    }
    Programs.done(
        Programs.builder(
            Programs.script(
                """
                mkdir -p "$2"
                truncate -s "$3" "$1"
                mkfs.ext4 -q -F -m 0 -E lazy_itable_init=1,lazy_journal_init=1 "$1"
                """,
                disk.image,
                disk.mountPoint,
                SIZE)));
    return disk;
  }

  void mount(Namespaces host) {
    // Otherwise mount would reuse the loop device, and with it the file system that was shut down.
    awaitRelease();
    host.run("mount -o loop,noinit_itable \"$1\" \"$2\"", image, mountPoint);
  }

  /** Waits until the kernel has let go of the image, which follows the end of a host. */
  void awaitRelease() {
    Waiting.awaitTrue("the release of " + image, Waiting.LIMIT, () -> !isAttached());
  }

  private boolean isAttached() {
    return !Programs.done(Programs.builder(Programs.script("losetup -j \"$1\"", image))).isBlank();
  }

  /** Shuts the file system down without writing what it holds in memory. */
  void cutPower(Namespaces host) {
    try (var root =
            SystemCalls.Descriptor.open(host.fromOutside(mountPoint), SystemCalls.READ_ONLY);
        Arena arena = Arena.ofConfined()) {
      root.control(EXT4_IOC_SHUTDOWN, arena.allocateFrom(JAVA_INT, WITHOUT_LOG_FLUSH));
    }
  }

  /** Takes all free blocks, without writing them to the image. */
  void fill(Namespaces host) {
    // Both commands end with "no space left"; the second takes the blocks that the first left.
    // A program may free a block meanwhile.
    host.run(
        """
        fallocate -l "$2" "$1" || true
        for _ in 1 2 3 4 5; do
          head -c 64M /dev/zero >>"$1" || true
          if [ "$(stat -f -c %a "$1")" -eq 0 ]; then exit; fi
        done
        exit 1
        """,
        mountPoint.resolve(FILLER), SIZE);
  }

  void free(Namespaces host) {
    // The blocks of a deleted file are free once its deletion is committed.
    host.run("if [ -e \"$1/$2\" ]; then rm \"$1/$2\"; sync \"$1\"; fi", mountPoint, FILLER);
  }
}
