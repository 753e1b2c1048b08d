package io.mycelium.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Replaces files so that a reader finds the old content or the new one, never a part. */
public final class AtomicFile {
  /** Makes a file readable and writable by its owner only. */
  public static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private AtomicFile() {}

  /** Writes a draft that only the owner can read, and renames it. Nothing is forced to disk. */
  public static void replace(Path file, Path draft, byte[] content) throws IOException {
    replace(file, draft, content, false);
  }

  /** The same; after this returns, a power loss can't restore the old content. */
  public static void replaceDurably(Path file, Path draft, byte[] content) throws IOException {
    replace(file, draft, content, true);
    force(file.toAbsolutePath().resolveSibling(""));
  }

  private static void replace(Path file, Path draft, byte[] content, boolean forced)
      throws IOException {
    try {
      Files.write(createAnew(draft), content);
      if (forced) {
        force(draft);
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(draft);
      throw e;
    }
  }

  /** Creates an empty file that only the owner can read, in place of any file or link. */
  public static Path createAnew(Path file) throws IOException {
    Files.deleteIfExists(file);
    return Files.createFile(file, OWNER_ONLY);
  }

  /** Forces a file's content, or a folder's entries, to disk. */
  public static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
