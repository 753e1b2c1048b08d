package io.mycelium.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds native libraries among a component's files and in its jars, by their names. Many such
 * libraries crash the JVM when they are loaded a second time, which a host does by itself.
 */
final class NativeLibraries {
  private static final Pattern NAME =
      Pattern.compile("(?i).*\\.(so(\\.\\d+)*|so_\\w+|dll|dylib|jnilib)");

  private NativeLibraries() {}

  /** The name of the first one. */
  static Optional<String> in(List<Path> files) {
    return files.stream().flatMap(file -> in(file).stream()).findFirst();
  }

  private static Optional<String> in(Path file) {
    String name = String.valueOf(file.getFileName());
    if (!name.endsWith(".jar")) {
      return Optional.of(name).filter(NAME.asMatchPredicate());
    }
    try (ZipFile jar = new ZipFile(file.toFile())) {
      return jar.stream().map(ZipEntry::getName).filter(NAME.asMatchPredicate()).findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(name + " can't be read", e);
    }
  }
}
