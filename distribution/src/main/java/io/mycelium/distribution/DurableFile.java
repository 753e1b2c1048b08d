package io.mycelium.distribution;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Small files that outlive a power loss once they were written. */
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

  private DurableFile() {}

  /**
   * Replaces a file atomically; when this returns, the old content can't come back.
   *
   * @param attributes what the file has from its first byte on
   */
  public static void replace(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    AtomicFile.replace(file, draft -> write(draft, content, NEW, attributes));
    // The name is in the folder, and only there.
    force(file.toAbsolutePath().resolveSibling(""));
  }

  /**
   * Writes a new file and forces it and its name to disk; refuses to replace one.
   *
   * @param attributes what it has from its first byte on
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

  /** Forces to disk what was written to a file, or renamed in a folder. */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
