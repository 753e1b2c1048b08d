package io.mycelium.distribution.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.NativeFunction;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Forces a group of files to disk: with one {@code syncfs} where that is as safe as an {@code
 * fsync} of each, and cheaper. Open it before the files are written, because {@code syncfs} reports
 * only the write errors since then.
 */
final class FolderForce implements AutoCloseable {
  /** Forces each file by itself. */
  static final FolderForce EACH = new FolderForce(-1, 0);

  static final int MIN_FILES = 16;
  private static final AtomicLong OPENED = new AtomicLong();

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

  /** Rises with each opening. */
  private final long order;

  /** A descriptor reports an error once, so it can't vouch for the files of a later group. */
  private volatile boolean hasFailed;

  private FolderForce(int descriptor, long order) {
    this.descriptor = descriptor;
    this.order = order;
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

  /** For files below a folder that {@link #isSafe(Path)}. */
  static FolderForce open(Path folder) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = Calls.OPEN.call(arena.allocateFrom(folder.toString()), O_CLOEXEC);
      // Counted after the call, so the first in this order was open before any other one's writes.
      return new FolderForce(descriptor, OPENED.incrementAndGet());
    }
  }

  /** Whether little else waits to be written, since {@code syncfs} writes that too. */
  static boolean isCheaper(int files, String meminfo) {
    long[] kib =
        DIRTY.matcher(meminfo).results().mapToLong(line -> Long.parseLong(line.group(1))).toArray();
    return kib.length == 2 && kib[0] + kib[1] <= files * DIRTY_KIB_PER_FILE;
  }

  /**
   * Forces files or folders, whose writers have opened these. An error of {@code syncfs} may be
   * that of any file, so each is asked then.
   */
  static void force(List<Path> paths, List<FolderForce> opened) throws IOException {
    FolderForce first = Collections.min(opened, Comparator.comparingLong(each -> each.order));
    boolean isWorth =
        opened.size() > 1 ? first.isUsable() && paths.size() > 2 : first.isWorth(paths.size());
    // Without a journal, ext4 writes metadata after syncfs has flushed the disk's cache.
    DurableFile.forceAll(isWorth && first.sync() ? paths.subList(0, 1) : paths);
  }

  /** Whether a group of several writers would take one {@code syncfs} now. */
  boolean mayShare() {
    return isWorth(MIN_FILES);
  }

  private boolean isUsable() {
    return descriptor >= 0 && !hasFailed;
  }

  private boolean isWorth(int files) {
    try {
      return isUsable()
          && files >= MIN_FILES
          && isCheaper(files, Files.readString(Path.of("/proc/meminfo")));
    } catch (IOException _) {
      return false;
    }
  }

  /** On a platform thread, since a native call would block a virtual thread's carrier. */
  private boolean sync() {
    hasFailed =
        CompletableFuture.supplyAsync(
                    () -> Calls.SYNCFS.call(descriptor), Thread.ofPlatform().daemon()::start)
                .join()
            != 0;
    return !hasFailed;
  }

  @Override
  public void close() {
    if (descriptor >= 0) {
      int _ = Calls.CLOSE.call(descriptor);
    }
  }
}
