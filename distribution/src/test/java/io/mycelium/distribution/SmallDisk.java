package io.mycelium.distribution;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A small file system for a test; mounting one needs root, and fails without. */
public final class SmallDisk implements AutoCloseable {
  /** How large it is at first. */
  public static final int MEGABYTES = 8;

  /** No xfs is smaller; the file takes only what is written. */
  private static final long FORMATTED_BYTES = 512L << 20;

  private final Path folder;
  private final boolean mounted;

  private SmallDisk(Path folder, boolean mounted) {
    this.folder = folder;
    this.mounted = mounted;
  }

  /** Mounts a disk of {@value #MEGABYTES} MB over a folder. */
  public static SmallDisk at(Path folder) throws IOException {
    require("mount", "-t", "tmpfs", "-o", size(MEGABYTES), "tmpfs", folder.toString());
    return new SmallDisk(folder, true);
  }

  /** An ordinary folder, for a test that reports the lack of space through a port. */
  public static SmallDisk unmounted(Path folder) {
    return new SmallDisk(folder, false);
  }

  /**
   * Mounts a file system that lies in a file.
   *
   * @param format the program that makes it, with its options
   */
  public static SmallDisk formatted(List<String> format, Path image, Path folder)
      throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(FORMATTED_BYTES);
    }
    List<String> command = new ArrayList<>(format);
    command.add(image.toString());
    require(command.toArray(String[]::new));
    require("mount", "-o", "loop", image.toString(), folder.toString());
    return new SmallDisk(folder, true);
  }

  /** Cuts the power of an xfs, which forgets what was not forced, and turns it on again. */
  public void cut(Path image) throws IOException {
    require("xfs_io", "-x", "-c", "shutdown", folder.toString());
    restart(image);
  }

  /** Takes a disk out and puts it in again. */
  public void restart(Path image) throws IOException {
    require("umount", folder.toString());
    require("mount", "-o", "loop", image.toString(), folder.toString());
  }

  /**
   * Has an ext4 find an error in itself: one that was made with {@code -e remount-ro} is there to
   * be read only from then on, also for who writes just now.
   */
  public void fail() throws IOException {
    Path device = Path.of(Files.getFileStore(folder).name()).getFileName();
    Files.writeString(Path.of("/sys/fs/ext4").resolve(device).resolve("trigger_fs_error"), "1");
  }

  /** The bytes that are in use, once all that was written has its place. */
  public long usedBytes() throws IOException {
    require("sync", "--file-system", folder.toString());
    FileStore store = Files.getFileStore(folder);
    return store.getTotalSpace() - store.getUnallocatedSpace();
  }

  /** Whether there is a file system of its own that can be full. */
  public boolean isMounted() {
    return mounted;
  }

  /** Makes a mounted one so large. */
  public void grow(int megabytes) throws IOException {
    require("mount", "-o", "remount," + size(megabytes), folder.toString());
  }

  @Override
  public void close() throws IOException {
    if (mounted) {
      require("umount", folder.toString());
    }
  }

  private static String size(int megabytes) {
    return "size=" + megabytes + "m";
  }

  private static void require(String... command) throws IOException {
    int code = run(command);
    if (code != 0) {
      throw new IOException("%s ended with %d".formatted(String.join(" ", command), code));
    }
  }

  private static int run(String... command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        throw new IOException(String.join(" ", command) + " does not end");
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(String.join(" ", command) + " was interrupted", e);
    } finally {
      process.destroyForcibly();
    }
  }
}
