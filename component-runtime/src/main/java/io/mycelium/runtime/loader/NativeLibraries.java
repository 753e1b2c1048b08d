package io.mycelium.runtime.loader;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The native libraries of one slot. The JDK lets only one class loader load a file, so a slot gets
 * a copy of a file that another slot has loaded. Libraries that were unpacked into the temporary
 * folder are deleted at unload; their own cleanup waits for the JVM to exit.
 */
final class NativeLibraries {
  private static final int MAX_REMEMBERED_FILES = 4096;

  /** File systems take their time from a clock that lags by up to one timer tick. */
  private static final long FILE_CLOCK_LAG_MS = 20;

  /** The files that any slot has loaded. The JDK does not report when it releases one. */
  private static final SequencedSet<Path> TAKEN = new LinkedHashSet<>();

  /** A library loads a file right after unpacking it, so an older file belongs to other code. */
  private static final Duration UNPACKED_WITHIN = Duration.ofSeconds(10);

  private final InstantSource clock;
  private final Instant opened;
  private final Set<Path> temporaryFiles = new LinkedHashSet<>();
  private final Map<Path, Path> loadedByRequested = new HashMap<>();

  NativeLibraries(InstantSource clock) {
    this.clock = clock;
    opened = clock.instant().minusMillis(FILE_CLOCK_LAG_MS);
  }

  /** The file to load for {@code System.loadLibrary}, or null to let the JDK search. */
  @Nullable String find(String name) {
    for (String folder :
        System.getProperty("java.library.path", "").split(File.pathSeparator, -1)) {
      File file = new File(folder.isEmpty() ? "." : folder, System.mapLibraryName(name));
      if (file.isFile()) {
        return fileFor(file.getAbsolutePath());
      }
    }
    return null;
  }

  /** The file to load for {@code System.load}. A bad path is returned for the JDK to report. */
  synchronized String fileFor(String path) {
    Path file;
    try {
      if (!Path.of(path).isAbsolute()) {
        return path;
      }
      file = Path.of(path).toRealPath();
    } catch (IOException | InvalidPathException missing) {
      return path;
    }
    return loadedByRequested.computeIfAbsent(file, this::toLoad).toString();
  }

  private Path toLoad(Path requested) {
    if (isCreatedAfter(requested, clock.instant().minus(UNPACKED_WITHIN))) {
      temporaryFiles.add(requested);
    }
    if (take(requested)) {
      return requested;
    }
    Path copy = copy(requested);
    temporaryFiles.add(copy);
    return copy;
  }

  private static boolean take(Path file) {
    synchronized (TAKEN) {
      boolean first = !TAKEN.remove(file);
      TAKEN.add(file);
      if (TAKEN.size() > MAX_REMEMBERED_FILES) {
        TAKEN.removeFirst();
      }
      return first;
    }
  }

  /** Keeps the file's name, from which some libraries derive the names of their classes. */
  private static Path copy(Path file) {
    try {
      Path folder = Files.createTempDirectory("mycelium-native-").toRealPath();
      return Files.copy(file, folder.resolve(file.getFileName()));
    } catch (IOException e) {
      throw new UnsatisfiedLinkError(
          "%s was loaded by another slot, and can't be copied to the temporary folder: %s"
              .formatted(file, e));
    }
  }

  /** Deletes the copies, and the libraries that were unpacked while this slot was loaded. */
  synchronized void deleteTemporaryFiles() {
    try {
      for (Path file : temporaryFiles) {
        deleteIfTemporary(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    loadedByRequested.clear();
    temporaryFiles.clear();
  }

  private void deleteIfTemporary(Path library) throws IOException {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toRealPath();
    Path folder = library.resolveSibling("");
    boolean ownFolder = temporary.equals(folder.getParent()) && isNew(folder);
    if (!ownFolder && !folder.equals(temporary)) {
      return;
    }
    for (String suffix : List.of("", ".lck", ".lock")) {
      Path file = Path.of(library + suffix);
      if (Files.isRegularFile(file) && isNew(file)) {
        Files.deleteIfExists(file);
      }
    }
    if (ownFolder) {
      // Fails, as it should, if the folder holds other files.
      var _ = folder.toFile().delete();
    }
  }

  private boolean isNew(Path file) {
    return isCreatedAfter(file, opened);
  }

  private static boolean isCreatedAfter(Path file, Instant time) {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class)
          .creationTime()
          .toInstant()
          .isAfter(time);
    } catch (IOException deleted) {
      return false;
    }
  }
}
