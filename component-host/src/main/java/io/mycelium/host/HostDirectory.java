package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.host.HostException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory of a host, whose format {@code docs/reference/host-directory.md} specifies. */
final class HostDirectory implements AutoCloseable {
  private static final String FORMAT_FILE = "format";
  private static final String FORMAT = "mycelium-host 1";

  private final Path path;
  private final FileChannel guard;

  private HostDirectory(Path path, FileChannel guard) {
    this.path = path;
    this.guard = guard;
  }

  /** Opens or makes the directory. Its cache holds the lock against other processes. */
  static HostDirectory open(Path given) {
    try {
      Path path = Files.createDirectories(given).toRealPath();
      checkFormat(path);
      return new HostDirectory(path, guard(path));
    } catch (IOException e) {
      if (Files.isDirectory(given) && given.toFile().getUsableSpace() == 0) {
        throw unwritable(given, e);
      }
      throw new HostException(
          Reason.DIRECTORY,
          "%s can't be used: %s; name a directory that this user can write".formatted(given, e),
          e);
    }
  }

  /**
   * Keeps the other hosts of this JVM, in any class loader, away from the cache's lock: closing the
   * file after a refusal would drop that lock for the whole process.
   */
  private static FileChannel guard(Path path) throws IOException {
    FileChannel file =
        FileChannel.open(
            path.resolve("guard"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = file.tryLock() != null;
    } catch (OverlappingFileLockException inThisJvm) {
      throw inUse(path);
    } finally {
      if (!isLocked) {
        file.close();
      }
    }
    if (!isLocked) {
      throw inUse(path);
    }
    return file;
  }

  static HostException inUse(Path path) {
    return new HostException(
        Reason.DIRECTORY,
        "another host uses %s: close that one, or give each host its own directory"
            .formatted(path));
  }

  private static void checkFormat(Path path) throws IOException {
    Path file = path.resolve(FORMAT_FILE);
    if (Files.exists(file)) {
      String found = Files.readString(file).strip();
      if (!found.equals(FORMAT)) {
        throw new HostException(
            Reason.DIRECTORY,
            "%s has the format '%.40s', and this library reads '%s': use the newer library that wrote it, or another directory"
                .formatted(path, found, FORMAT));
      }
      return;
    }
    Set<String> harmless = Set.of("lost+found", FORMAT_FILE + AtomicFile.DRAFT_SUFFIX);
    try (Stream<Path> files = Files.list(path)) {
      if (files
          .map(each -> String.valueOf(each.getFileName()))
          .anyMatch(name -> !name.startsWith(".") && !harmless.contains(name))) {
        throw new HostException(
            Reason.DIRECTORY,
            "%s has other files, and a host deletes files in its directory: name an empty or a new one"
                .formatted(path));
      }
    }
    DurableFile.replace(file, (FORMAT + "\n").getBytes(StandardCharsets.UTF_8));
  }

  Path path() {
    return path;
  }

  /** The name of this host where a node has its id. */
  NodeId node() {
    return new NodeId(Digest.of(path.toString().getBytes(StandardCharsets.UTF_8)).hex());
  }

  Path cache() {
    return path.resolve("cache");
  }

  Path log() {
    return path.resolve("log");
  }

  Path data(ComponentId component) {
    return path.resolve("data").resolve(component.value());
  }

  /** The files of loaded components, which no later start needs. */
  Path work() {
    return path.resolve("work");
  }

  /** Reads a JSON file; empty if there is none. */
  <T> Optional<T> read(
      String name, Function<Map<String, @Nullable Object>, T> reader, String lossIfDeleted) {
    Path file = path.resolve(name);
    try {
      return Optional.of(reader.apply(Json.object(Files.readAllBytes(file))));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException | VerificationException e) {
      throw new HostException(
          Reason.DIRECTORY,
          "%s can't be read: %s; restore it, or delete it, after which %s"
              .formatted(file, e, lossIfDeleted),
          e);
    }
  }

  /** Replaces a JSON file in one durable step. */
  void write(String name, Map<String, ?> fields) {
    try {
      DurableFile.replace(path.resolve(name), Json.indented(fields));
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  HostException unwritable(IOException cause) {
    return unwritable(path, cause);
  }

  private static HostException unwritable(Path path, IOException cause) {
    return new HostException(
        Reason.DISK,
        "%s can't be written: %s; free some space there, or let this user write it"
            .formatted(path, cause),
        cause);
  }

  @Override
  public void close() throws IOException {
    guard.close();
  }
}
