package io.mycelium.image;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/**
 * A folder to which the entries of layers are applied. Owners, devices, pipes, setuid bits and
 * extended attributes are dropped. The owner gets access to everything, and nobody else may write.
 */
final class Tree {
  private static final String WHITEOUT = ".wh.";
  private static final String OPAQUE = ".wh..wh..opq";
  private static final int KEPT_MODE = 0755;

  /** Folders that have no entry are not in the signed size. */
  private static final int MAX_IMPLIED_FOLDERS = 100_000;

  private final TreePaths paths;
  private final byte[] buffer = new byte[256 << 10];
  private final Map<Path, FileTime> folderTimes = new HashMap<>();

  /** What the current layer has written, and the folders above that. Its whiteouts spare them. */
  private final Set<UUID> written = new HashSet<>();

  /** The places of devices and pipes. Hard links to them are dropped too. */
  private final Set<UUID> dropped = new HashSet<>();

  private int impliedFolders;

  Tree(Path root) {
    this.paths = new TreePaths(root);
  }

  void beginLayer() {
    written.clear();
    written.add(TreePaths.key(paths.root()));
  }

  void apply(TarArchiveEntry entry, InputStream content) throws IOException {
    Path place = paths.place(entry.getName());
    String name = String.valueOf(place.getFileName());
    if (place.equals(paths.root())) {
      return;
    }
    if (name.equals(OPAQUE)) {
      removeLowerIn(place.resolveSibling(""));
    } else if (name.startsWith(WHITEOUT)) {
      String hidden = entry.getName().replaceFirst("(?s)^(.*/)?\\.wh\\.([^/]*).*", "$2");
      if (hidden.matches("\\.{0,2}")) {
        throw new IOException("a whiteout names no file");
      }
      removeLower(place.resolveSibling(TreePaths.of(hidden)));
    } else {
      requireFolder(place.resolveSibling(""));
      write(place, entry, content);
      Path marked = place;
      while (written.add(TreePaths.key(marked))) {
        marked = marked.resolveSibling("");
      }
    }
  }

  private void write(Path place, TarArchiveEntry entry, InputStream content) throws IOException {
    if (entry.isDirectory()) {
      if (!Files.isDirectory(place, NOFOLLOW_LINKS)) {
        delete(place);
        Files.createDirectory(place);
      }
      setMode(place, entry.getMode() | 0700);
      folderTimes.put(place, entry.getLastModifiedTime());
      return;
    }
    if (entry.isLink() && paths.place(entry.getLinkName()).equals(place)) {
      // GNU tar writes such a link for a file that is named twice.
      return;
    }
    // Writing into the old file would change its hard links too.
    delete(place);
    if (entry.isLink()) {
      link(place, entry.getLinkName());
    } else if (entry.isSymbolicLink()) {
      Files.createSymbolicLink(place, TreePaths.of(entry.getLinkName()));
      setTime(place, entry.getLastModifiedTime());
    } else if (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isFIFO()) {
      dropped.add(TreePaths.key(place));
    } else {
      try (OutputStream out = Files.newOutputStream(place, StandardOpenOption.CREATE_NEW)) {
        for (int count = content.read(buffer); count >= 0; count = content.read(buffer)) {
          out.write(buffer, 0, count);
        }
      }
      setMode(place, entry.getMode() | 0600 | ((entry.getMode() & 0111) == 0 ? 0 : 0100));
      setTime(place, entry.getLastModifiedTime());
    }
  }

  private void link(Path place, String name) throws IOException {
    Path target = paths.place(name);
    if (Files.exists(target, NOFOLLOW_LINKS) && !Files.isDirectory(target, NOFOLLOW_LINKS)) {
      Files.createLink(place, target);
    } else if (dropped.contains(TreePaths.key(target))) {
      dropped.add(TreePaths.key(place));
    } else {
      throw new IOException(
          "the target of the hard link, '%.100s', is no file of the image".formatted(name));
    }
  }

  private void requireFolder(Path folder) throws IOException {
    if (Files.isDirectory(folder, NOFOLLOW_LINKS)) {
      return;
    }
    if (Files.exists(folder, NOFOLLOW_LINKS)) {
      throw new IOException("'%s' is no folder".formatted(paths.root().relativize(folder)));
    }
    if (++impliedFolders > MAX_IMPLIED_FOLDERS) {
      throw new IOException("more than %d folders have no entry".formatted(MAX_IMPLIED_FOLDERS));
    }
    requireFolder(folder.resolveSibling(""));
    setMode(Files.createDirectory(folder), KEPT_MODE);
  }

  private void removeLower(Path path) throws IOException {
    if (written.contains(TreePaths.key(path))) {
      removeLowerIn(path);
    } else {
      delete(path);
    }
  }

  private void removeLowerIn(Path folder) throws IOException {
    for (Path child : children(folder)) {
      removeLower(child);
    }
  }

  private void delete(Path path) throws IOException {
    if (Files.exists(path, NOFOLLOW_LINKS)) {
      for (Path child : children(path)) {
        delete(child);
      }
      Files.delete(path);
      folderTimes.remove(path);
      written.remove(TreePaths.key(path));
    }
  }

  private static List<Path> children(Path path) throws IOException {
    try (Stream<Path> all =
        Files.isDirectory(path, NOFOLLOW_LINKS) ? Files.list(path) : Stream.empty()) {
      return all.toList();
    }
  }

  /** Comes last, since each change in a folder sets its time. */
  void restoreFolderTimes() throws IOException {
    for (Map.Entry<Path, FileTime> folder : folderTimes.entrySet()) {
      setTime(folder.getKey(), folder.getValue());
    }
  }

  private static void setMode(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:mode", mode & KEPT_MODE);
  }

  private static void setTime(Path path, FileTime time) throws IOException {
    Files.getFileAttributeView(path, BasicFileAttributeView.class, NOFOLLOW_LINKS)
        .setTimes(time, time, null);
  }
}
