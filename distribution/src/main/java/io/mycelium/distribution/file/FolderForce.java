package io.mycelium.distribution.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.NativeFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Forces a group of files to disk: with one {@code syncfs} where that is as safe as an {@code
 * fsync} of each, and cheaper. Open it before the files are written, because {@code syncfs} reports
 * only the write errors since then.
 */
final class FolderForce implements AutoCloseable {
  /** Forces each file by itself. */
  static final FolderForce EACH = new FolderForce(-1);

  private static final int MIN_FILES = 16;

  /** Writing this much of other programs' data takes about as long as forcing one file. */
  private static final long DIRTY_KIB_PER_FILE = 256;

  /** Others, such as FUSE, may return from {@code syncfs} before the data is durable. */
  private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs", "btrfs");

  /** Before Linux 5.17, {@code syncfs} ignores some errors. */
  private static final Pattern KERNELS = Pattern.compile("(5\\.1[7-9]|[6-9]\\.|[1-9]\\d\\.).*");

  private static final Pattern DIRTY = Pattern.compile("\n(?:Dirty|Writeback): +(\\d+) kB");
  private static final int O_CLOEXEC = 0x80000;

  /** Linked at the first use. */
  private static final class Calls {
    static final NativeFunction OPEN = NativeFunction.of("open", ADDRESS, JAVA_INT);
    static final NativeFunction SYNCFS = NativeFunction.of("syncfs", JAVA_INT);
    static final NativeFunction CLOSE = NativeFunction.of("close", JAVA_INT);
  }

  private final int descriptor;

  private FolderForce(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Whether {@code syncfs} is safe for this folder. */
  static boolean isSafe(Path folder) {
    try {
      return FolderForce.class.getModule().isNativeAccessEnabled()
          && isSafe(
              System.getProperty("os.name"),
              System.getProperty("os.version"),
              Files.getFileStore(folder).type());
    } catch (IOException _) {
      return false;
    }
  }

  static boolean isSafe(String system, String version, String fileSystem) {
    return system.equals("Linux")
        && KERNELS.matcher(version).matches()
        && FILE_SYSTEMS.contains(fileSystem);
  }

  /** For so many files below a folder that {@link #isSafe(Path)}. */
  static FolderForce open(Path folder, int files) {
    try (Arena arena = Arena.ofConfined()) {
      return files >= MIN_FILES && isCheaper(files, Files.readString(Path.of("/proc/meminfo")))
          ? new FolderForce(Calls.OPEN.call(arena.allocateFrom(folder.toString()), O_CLOEXEC))
          : EACH;
    } catch (IOException _) {
      return EACH;
    }
  }

  /** Whether little else waits to be written, since {@code syncfs} writes that too. */
  static boolean isCheaper(int files, String meminfo) {
    long[] kib =
        DIRTY.matcher(meminfo).results().mapToLong(line -> Long.parseLong(line.group(1))).toArray();
    return kib.length == 2 && kib[0] + kib[1] <= files * DIRTY_KIB_PER_FILE;
  }

  /**
   * Forces files or folders. An error of {@code syncfs} may be that of any file, so each is asked.
   */
  void force(List<Path> paths) throws IOException {
    // Without a journal, ext4 writes metadata after syncfs has flushed the disk's cache.
    DurableFile.forceAll(
        descriptor >= 0 && paths.size() > 1 && sync() ? paths.subList(0, 1) : paths);
  }

  /** On a platform thread, since a native call would block a virtual thread's carrier. */
  private boolean sync() {
    return CompletableFuture.supplyAsync(
                () -> Calls.SYNCFS.call(descriptor), Thread.ofPlatform().daemon()::start)
            .join()
        == 0;
  }

  @Override
  public void close() {
    if (descriptor >= 0) {
      int _ = Calls.CLOSE.call(descriptor);
    }
  }
}
