package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the kernel resolves a path of the machine. Files are compared by device and inode, so a
 * second mount of a folder is the same folder.
 *
 * @param real the path without links, as far as it exists
 * @param file null if it does not exist or is out of reach
 * @param searched the keys of the folders in which a name was looked up
 */
record HostPath(Path real, @Nullable BasicFileAttributes file, Set<Object> searched) {
  /** The limit of Linux. */
  private static final int MAX_LINKS = 40;

  private static final Path ROOT = Path.of("/");

  /** Follows a path name by name. Blocks for as long as a file server does not answer. */
  static HostPath of(Path path) {
    Set<Object> searched = new HashSet<>();
    List<Path> names = namesOf(path.toAbsolutePath());
    Path at = ROOT;
    try {
      for (int links = 0; !names.isEmpty(); ) {
        searched.add(attributes(at).fileKey());
        Path next = at.resolve(names.removeFirst()).normalize();
        if (!attributes(next).isSymbolicLink()) {
          at = next;
        } else if (++links > MAX_LINKS) {
          return new HostPath(at, null, searched);
        } else {
          Path target = Files.readSymbolicLink(next);
          names.addAll(0, namesOf(target));
          at = target.isAbsolute() ? ROOT : at;
        }
      }
      return new HostPath(at, attributes(at), searched);
    } catch (IOException e) {
      return new HostPath(at, null, searched);
    }
  }

  private static List<Path> namesOf(Path path) {
    List<Path> names = new ArrayList<>();
    path.forEach(names::add);
    return names;
  }

  private static BasicFileAttributes attributes(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
  }

  /** Whether a change inside that folder can make this path lead elsewhere. */
  boolean leadsThrough(HostPath folder) {
    return folder.file != null && searched.contains(folder.file.fileKey());
  }

  boolean overlaps(HostPath other) {
    return leadsThrough(other)
        || other.leadsThrough(this)
        || (file != null && other.file != null && file.fileKey().equals(other.file.fileKey()));
  }
}
