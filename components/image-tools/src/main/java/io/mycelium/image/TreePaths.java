package io.mycelium.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.UUID;

/**
 * The paths of a folder as a process sees them that has it as its root. They hold in any locale.
 */
record TreePaths(Path root) {
  /** Leaves room for the node's own folders, so that it can delete the tree. */
  private static final int MAX_PATH_BYTES = 2_048;

  private static final int MAX_LINKS = 40;

  /** The place of an entry, with the links above it followed inside the tree. */
  Path place(String name) throws IOException {
    if (("/" + name + "/").contains("/../")) {
      throw new IOException("'..' is not allowed in a path");
    }
    Path path = of("/" + name).normalize();
    if (path.getNameCount() == 0) {
      return root;
    }
    Path place = follow(path.resolveSibling("")).resolve(path.getName(path.getNameCount() - 1));
    if (place.toString().getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw new IOException("a path has more than %d bytes".formatted(MAX_PATH_BYTES));
    }
    return place;
  }

  private Path follow(Path path) throws IOException {
    Deque<Path> names = new ArrayDeque<>();
    path.forEach(names::add);
    Path reached = root;
    int links = 0;
    while (!names.isEmpty()) {
      Path next = reached.resolve(names.pop()).normalize();
      if (!next.startsWith(root)) {
        continue;
      }
      if (!Files.isSymbolicLink(next)) {
        reached = next;
      } else if (++links > MAX_LINKS) {
        throw new IOException("more than %d links are on the way".formatted(MAX_LINKS));
      } else {
        Path target = Files.readSymbolicLink(next);
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          names.push(target.getName(i));
        }
        reached = target.isAbsolute() ? root : reached;
      }
    }
    return reached;
  }

  /** The path with the UTF-8 bytes of a text. Only a URI gives them in a locale without UTF-8. */
  static Path of(String text) {
    if (isAscii(text)) {
      return Path.of(text);
    }
    Path path = Path.of(text.startsWith("/") ? "/" : "");
    for (String name : text.split("/", -1)) {
      if (!name.isEmpty()) {
        path =
            path.resolve(
                Path.of(
                        URI.create(
                            "file:///"
                                + HexFormat.of().withPrefix("%").formatHex(name.getBytes(UTF_8))))
                    .getName(0));
      }
    }
    return path;
  }

  /** Stands for a path in a large set, in a fraction of its memory. */
  static UUID key(Path path) {
    String text =
        isAscii(path.toString()) ? path.toString() : path.toUri().toString().replaceFirst("/$", "");
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
  }

  private static boolean isAscii(String text) {
    return text.getBytes(UTF_8).length == text.length();
  }
}
