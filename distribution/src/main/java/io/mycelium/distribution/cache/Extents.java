package io.mycelium.distribution.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/** Finds the disk extents of files, and shares storage between files if the file system can. */
@FunctionalInterface
public interface Extents {
  /** The extents of a file, without the parts that have no disk blocks yet. */
  List<Extent> of(Path file) throws IOException;

  /** Whether parts of files can share storage, and not only whole files through hard links. */
  default boolean canShare() {
    return false;
  }

  /**
   * Makes a range of one file share the storage of a range of another, which takes no room.
   *
   * @return false if that is not possible; nothing has changed then
   */
  default boolean share(Path from, long position, Path to, long target, long count) {
    return false;
  }

  /** The extents of a file system that shares storage only through hard links. */
  static Extents ofWholeFiles() {
    return file -> {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      Object key = attributes.fileKey();
      return key == null ? List.of() : List.of(new Extent(key, 0, attributes.size()));
    };
  }

  /** Probes the file system of a folder for its support of shared extents. */
  static Extents ofFileSystem(Path folder) {
    return LinuxExtents.at(folder).orElseGet(Extents::ofWholeFiles);
  }
}
