package io.mycelium.distribution;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Writes small files so that they survive a power loss once the call has returned. */
public final class DurableFile {
  /** Makes a file readable and writable by its owner only. */
  public static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private static final Set<StandardOpenOption> NEW =
      Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  private static final Set<StandardOpenOption> ANY =
      Set.of(
          StandardOpenOption.CREATE,
          StandardOpenOption.TRUNCATE_EXISTING,
          StandardOpenOption.WRITE);

  private static final int FORCED_AT_ONCE = 16;

  private DurableFile() {}

  /**
   * Replaces a file atomically; after this returns, a crash can't restore the old content.
   *
   * @param attributes set when the file is created, before any content is written
   */
  public static void replace(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    replace(file, content, _ -> {}, attributes);
  }

  /** The same; {@code finish} gets the complete draft before it takes the file's place. */
  public static void replace(
      Path file, byte[] content, Consumer<Path> finish, FileAttribute<?>... attributes)
      throws IOException {
    AtomicFile.replace(
        file,
        draft -> {
          write(draft, content, NEW, attributes);
          finish.accept(draft);
        });
    // The rename is durable only once the parent folder is forced too.
    force(file.toAbsolutePath().resolveSibling(""));
  }

  /**
   * Writes a new file and forces it and its directory entry to disk; fails if the file exists.
   *
   * @param attributes set when the file is created, before any content is written
   */
  public static void create(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    write(file, content, NEW, attributes);
    force(file.toAbsolutePath().resolveSibling(""));
  }

  /** Writes a file and forces it to disk. */
  public static void write(Path file, byte[] content) throws IOException {
    write(file, content, ANY);
  }

  private static void write(
      Path file, byte[] content, Set<StandardOpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file, options, attributes)) {
      ByteBuffer rest = ByteBuffer.wrap(content);
      while (rest.hasRemaining()) {
        channel.write(rest);
      }
      channel.force(true);
    }
  }

  /** Forces several paths at once, which lets the file system serve them with few commits. */
  public static void forceAll(List<Path> paths) throws IOException {
    if (paths.size() == 1) {
      force(paths.getFirst());
      return;
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(FORCED_AT_ONCE)) {
      List<Future<Path>> forced =
          paths.stream()
              .map(
                  path ->
                      threads.submit(
                          () -> {
                            force(path);
                            return path;
                          }))
              .toList();
      for (Future<Path> each : forced) {
        var _ = each.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Forces a file's content, or a folder's entries, to disk. */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
