package io.mycelium.distribution;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Operations on a folder and all its content. */
public final class FileTree {
  private FileTree() {}

  /**
   * Deletes a folder or file. Links are deleted, not followed. A missing file is no error, even if
   * another process deletes it meanwhile.
   *
   * @throws IOException when a file can't be deleted; the earlier deletions are not undone
   */
  public static void delete(Path root) throws IOException {
    try {
      Files.walkFileTree(root, new Deletion());
    } catch (AccessDeniedException e) {
      allowChanges(root.toFile());
      Files.walkFileTree(root, new Deletion());
    }
  }

  /** Gives the owner back the access to folders that a program or the node has made read-only. */
  private static void allowChanges(File folder) {
    if (Files.isDirectory(folder.toPath(), LinkOption.NOFOLLOW_LINKS)
        && folder.setReadable(true)
        && folder.setWritable(true)
        && folder.setExecutable(true)) {
      for (File each :
          Objects.requireNonNullElse(folder.listFiles(File::isDirectory), new File[0])) {
        allowChanges(each);
      }
    }
  }

  private static final class Deletion extends SimpleFileVisitor<Path> {
    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.deleteIfExists(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
      if (failure instanceof NoSuchFileException) {
        return FileVisitResult.CONTINUE;
      }
      throw failure;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
        throws IOException {
      if (failure != null) {
        throw failure;
      }
      Files.deleteIfExists(folder);
      return FileVisitResult.CONTINUE;
    }
  }
}
