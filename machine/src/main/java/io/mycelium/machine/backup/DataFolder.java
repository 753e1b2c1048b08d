package io.mycelium.machine.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
  /** A restore needs whole paths, and this leaves 1,000 of their 4,096 bytes for its folder. */
  private static final int MAX_PATH_BYTES = 3_072;

  private static final Duration OPEN_LIMIT = Duration.ofMinutes(2);
  private static final Duration CHECK_EVERY = Duration.ofMillis(100);

  /**
   * Opens entries and closes folders. An entry may have become a FIFO since it was listed. Opening
   * that blocks until it has a writer, can't be interrupted, and keeps its folder from closing.
   */
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("backup-files").daemon().factory());

  /** Sees an entry after all that is below it; {@code path} is relative to the walked folder. */
  interface Visitor {
    void visit(SecureDirectoryStream<Path> parent, Path entry, Path path, PosixFileAttributes is)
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
            if (is.isRegularFile() && wanted.test(path.toString())) {
              zip.putNextEntry(new ZipEntry(encodable(path)));
              copy(parent, entry, zip);
            }
          });
    }
  }

  /** Returns a name or a link's target, unless decoding it has lost some of its bytes. */
  static String encodable(Path path) throws IOException {
    String name = path.toString();
    if (name.contains("\uFFFD") && !hasSameBytes(path, name)) {
      throw new IOException("the name '%s' is not in this locale's encoding".formatted(name));
    }
    return name;
  }

  /** A name may have the replacement character itself. */
  private static boolean hasSameBytes(Path path, String name) {
    try {
      return path.equals(Path.of(name));
    } catch (InvalidPathException _) {
      return false;
    }
  }

  static void copy(SecureDirectoryStream<Path> parent, Path file, OutputStream out)
      throws IOException {
    Set<OpenOption> options = Set.of(StandardOpenOption.READ, NOFOLLOW_LINKS);
    try (SeekableByteChannel in = open(parent, file, () -> parent.newByteChannel(file, options))) {
      // Fails for a FIFO, whose reading might never end.
      var _ = in.position();
      Channels.newInputStream(in).transferTo(out);
    }
  }

  void walk(Visitor visitor) throws IOException {
    SecureDirectoryStream<Path> top = openData();
    try {
      walk(top, Path.of(name), Path.of(""), visitor);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    } finally {
      closeSoon(top);
    }
  }

  private SecureDirectoryStream<Path> openData() throws IOException {
    try (DirectoryStream<Path> top = Files.newDirectoryStream(data)) {
      if (!(top instanceof SecureDirectoryStream<Path> secure)) {
        throw new IOException("the file system of %s can't be read safely".formatted(data));
      }
      return secure.newDirectoryStream(Path.of("."));
    }
  }

  private static void walk(
      SecureDirectoryStream<Path> parent, Path name, Path prefix, Visitor visitor)
      throws IOException {
    SecureDirectoryStream<Path> folder =
        open(parent, name, () -> parent.newDirectoryStream(name, NOFOLLOW_LINKS));
    try {
      for (Path each : folder) {
        Path entry = Objects.requireNonNull(each.getFileName());
        Path path = prefix.resolve(entry);
        requireShort(path.toString());
        PosixFileAttributes is = attributes(folder, entry);
        if (is.isDirectory()) {
          walk(folder, entry, path, visitor);
        }
        visitor.visit(folder, entry, path, is);
      }
    } finally {
      closeSoon(folder);
    }
  }

  private static void requireShort(String path) throws IOException {
    int bytes = path.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_PATH_BYTES) {
      throw new IOException(
          "the path '%.100s...' has %d bytes, the limit is %d"
              .formatted(path, bytes, MAX_PATH_BYTES));
    }
  }

  private static PosixFileAttributes attributes(SecureDirectoryStream<Path> parent, Path entry)
      throws IOException {
    return parent
        .getFileAttributeView(entry, PosixFileAttributeView.class, NOFOLLOW_LINKS)
        .readAttributes();
  }

  /** Opens an entry. One that has become a FIFO counts as deleted. */
  private static <T extends Closeable> T open(
      SecureDirectoryStream<Path> parent, Path entry, Callable<T> opening) throws IOException {
    Future<T> opened = THREADS.submit(opening);
    try {
      for (long checks = OPEN_LIMIT.dividedBy(CHECK_EVERY); checks > 0; checks--) {
        try {
          return opened.get(CHECK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          if (attributes(parent, entry).isOther()) {
            throw new NoSuchFileException(entry.toString(), null, "it has become a special file");
          }
        }
      }
      throw new IOException("'%s' did not open in %d s".formatted(entry, OPEN_LIMIT.toSeconds()));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the backup was interrupted", e);
    }
  }

  private static void closeSoon(Closeable folder) {
    var _ =
        THREADS.submit(
            () -> {
              folder.close();
              return folder;
            });
  }
}
