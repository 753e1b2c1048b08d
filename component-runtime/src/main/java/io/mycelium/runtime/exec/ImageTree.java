package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.Image;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The unpacked files of a loaded image. No link in them is followed outside the sandbox.
 *
 * @param overlay how the node mounts it as the root
 * @param hasShell whether it has the programs that the sandbox's process 1 needs
 */
record ImageTree(Path path, boolean conda, Overlay overlay, boolean hasShell) {
  /** The files that the node supplies. */
  static final List<String> NETWORK_FILES = List.of("/etc/hosts", "/etc/resolv.conf");

  private static final List<String> MOUNT_POINTS =
      List.of("proc", "dev", "sys", "tmp", "mycelium", "etc");
  private static final int MAX_ACCOUNTS_BYTES = 1 << 20;
  private static final int MAX_LINKS = 40;

  /** The one user of a sandbox. */
  record User(String uid, String gid, String home) {}

  static ImageTree ofConda(Path path) {
    return new ImageTree(path, true, new Overlay.None(""), false);
  }

  /** Makes each mount point a real folder or file, since bubblewrap would follow a link. */
  static synchronized ImageTree prepare(Path path, Overlay overlay) throws IOException {
    if (Files.isSymbolicLink(path.resolve("etc"))) {
      throw new IOException("/etc of the image is a link: build it with a folder there");
    }
    for (String name : MOUNT_POINTS) {
      makeFolder(path.resolve(name));
    }
    for (String name : NETWORK_FILES) {
      Path file = Path.of(path + name);
      if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
        FileTree.delete(file);
        Files.createFile(file);
      }
    }
    Path prefix = Path.of(path + Image.CONDA_PREFIX);
    for (Path folder : List.of(prefix.resolveSibling(""), prefix)) {
      if (isRealFolder(folder.resolveSibling("")) && Files.notExists(folder, NOFOLLOW_LINKS)) {
        Files.createDirectory(folder);
      }
    }
    Path bin = path.resolve(Files.isSymbolicLink(path.resolve("bin")) ? "usr/bin" : "bin");
    return new ImageTree(
        path,
        false,
        overlay,
        isRealFolder(bin)
            && Stream.of("sh", "sleep")
                .allMatch(name -> Files.exists(bin.resolve(name), NOFOLLOW_LINKS)));
  }

  private static void makeFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
      Files.deleteIfExists(folder);
      Files.createDirectory(folder);
    }
  }

  /** For a folder at most two levels deep. */
  private static boolean isRealFolder(Path folder) {
    return Files.isDirectory(folder.resolveSibling(""), NOFOLLOW_LINKS)
        && Files.isDirectory(folder, NOFOLLOW_LINKS);
  }

  boolean writable() {
    return !(overlay instanceof Overlay.None);
  }

  /** Whether a path of the image does not exist, and only real folders are on its way. */
  boolean lacks(Path inside) {
    Path at = path;
    for (Path name : inside) {
      at = at.resolve(name);
      if (!Files.isDirectory(at, NOFOLLOW_LINKS)) {
        return Files.notExists(at, NOFOLLOW_LINKS);
      }
    }
    return false;
  }

  /** Whether a path of the image is a folder, and only real folders are on its way. */
  boolean hasFolder(Path inside) {
    return IntStream.rangeClosed(1, inside.getNameCount())
        .allMatch(end -> Files.isDirectory(path.resolve(inside.subpath(0, end)), NOFOLLOW_LINKS));
  }

  /** A path of the image as its program would resolve it. It still has a link if they loop. */
  Path withoutLinks(Path inside) throws IOException {
    Deque<Path> names = new ArrayDeque<>();
    inside.forEach(names::add);
    Path at = Path.of("/");
    for (int links = 0; !names.isEmpty(); ) {
      Path next = at.resolve(names.remove()).normalize();
      Path file = Path.of(path + next.toString());
      if (!Files.isSymbolicLink(file)) {
        at = next;
      } else if (++links > MAX_LINKS) {
        return next;
      } else {
        Path target = Files.readSymbolicLink(file);
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          names.addFirst(target.getName(i));
        }
        at = target.isAbsolute() ? Path.of("/") : at;
      }
    }
    return at;
  }

  /** Looks up {@code USER[:GROUP]}; a number needs no entry. */
  User user(String text) throws AttemptException, IOException {
    String[] parts = (text.isEmpty() ? "0" : text).split(":", 2);
    List<String> account = entry("passwd", parts[0], 6);
    return new User(
        account.get(2),
        parts.length == 1 ? account.get(3) : entry("group", parts[1], 3).get(2),
        writable() && account.get(5).matches("/(?!nonexistent|dev/).*")
            ? account.get(5)
            : ProgramFolders.SANDBOXED.temporary().toString());
  }

  private List<String> entry(String database, String name, int leastFields)
      throws AttemptException, IOException {
    Path file = path.resolve("etc", database);
    String text =
        Files.isRegularFile(file, NOFOLLOW_LINKS) && Files.size(file) <= MAX_ACCOUNTS_BYTES
            ? TextFile.lenient(Files.readAllBytes(file))
            : "";
    return text.lines()
        .map(line -> List.of(line.split(":", -1)))
        .filter(
            fields ->
                fields.size() >= leastFields
                    && (fields.get(0).equals(name) || fields.get(2).equals(name)))
        .findFirst()
        .or(
            () ->
                Optional.of(name.equals("root") ? "0" : name)
                    .filter(id -> id.matches("\\d{1,10}"))
                    .map(id -> List.of("", "", id, "0", "", "")))
        .orElseThrow(
            () ->
                AttemptException.notStarted(
                    "'%s' is not in /etc/%s of the image: correct 'user' in component.yaml, or give a number"
                        .formatted(name, database)));
  }
}
