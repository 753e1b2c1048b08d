package io.mycelium.runtime.confinement;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** Tells the directories of one machine apart by their place, since a copy has the same content. */
public final class DirectoryTag {
  private static final int LENGTH = 8;

  private DirectoryTag() {}

  /** Eight hexadecimal digits, the same for each path that leads to the directory. */
  public static String of(Path directory) {
    return ofReal(real(directory.toAbsolutePath().normalize()));
  }

  /** The tag of a path that had no links; it may have become a link since. */
  static String ofReal(Path directory) {
    byte[] path = directory.toString().getBytes(UTF_8);
    return UUID.nameUUIDFromBytes(path).toString().substring(0, LENGTH);
  }

  /** An absolute path without links, as far as it exists. A relative path stays as it is. */
  public static Path real(Path path) {
    try {
      return path.isAbsolute() ? path.toRealPath() : path;
    } catch (IOException missing) {
      Path parent = path.getParent();
      return parent == null ? path : real(parent).resolve(path.getFileName());
    }
  }
}
