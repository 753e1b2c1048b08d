package io.mycelium.machine.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A folder in a component's data directory. It is walked by file descriptors and no link is
 * followed, because a program in the sandbox can put one there at any moment.
 *
 * @param name one name in the data directory, or {@code .} for all of it
 */
record DataFolder(Path data, String name) {
  /** Sees an entry after all that is below it; {@code path} is relative to the walked folder. */
  interface Visitor {
    void visit(SecureDirectoryStream<Path> parent, Path entry, String path, PosixFileAttributes is)
        throws IOException;
  }

  boolean exists() {
    return Files.isDirectory(data.resolve(name), NOFOLLOW_LINKS);
  }

  /** Deletes the folder's content. */
  void empty() throws IOException {
    walk(
        (parent, entry, _, is) -> {
          if (is.isDirectory()) {
            parent.deleteDirectory(entry);
          } else {
            parent.deleteFile(entry);
          }
        });
  }

  /** Packs the regular files whose paths are wanted. */
  void pack(Predicate<String> wanted, Path archive) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      walk(
          (parent, entry, path, is) -> {
            if (is.isRegularFile() && wanted.test(path)) {
              zip.putNextEntry(new ZipEntry(path));
              copy(parent, entry, zip);
            }
          });
    }
  }

  static void copy(SecureDirectoryStream<Path> parent, Path file, OutputStream out)
      throws IOException {
    try (InputStream in =
        Channels.newInputStream(
            parent.newByteChannel(file, Set.of(StandardOpenOption.READ, NOFOLLOW_LINKS)))) {
      in.transferTo(out);
    }
  }

  void walk(Visitor visitor) throws IOException {
    try (DirectoryStream<Path> top = Files.newDirectoryStream(data)) {
      if (!(top instanceof SecureDirectoryStream<Path> secure)) {
        throw new IOException("the file system of %s can't be read safely".formatted(data));
      }
      walk(secure, Path.of(name), "", visitor);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  private static void walk(
      SecureDirectoryStream<Path> parent, Path name, String prefix, Visitor visitor)
      throws IOException {
    try (SecureDirectoryStream<Path> folder = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
      for (Path each : folder) {
        Path entry = Objects.requireNonNull(each.getFileName());
        PosixFileAttributes is =
            folder
                .getFileAttributeView(entry, PosixFileAttributeView.class, NOFOLLOW_LINKS)
                .readAttributes();
        if (is.isDirectory()) {
          walk(folder, entry, prefix + entry + "/", visitor);
        }
        visitor.visit(folder, entry, prefix + entry, is);
      }
    }
  }
}
