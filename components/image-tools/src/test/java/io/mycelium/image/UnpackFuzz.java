package io.mycelium.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A target for a fuzzer: layers in the notation of {@link Layers}, as a node unpacks them. They are
 * refused with an {@link IOException} or keep to the signed size, and change nothing outside of
 * their tree. Even if they did, no path could leave the target's own temporary folder.
 */
public final class UnpackFuzz {
  private static final int DEPTH = 8;
  private static final int SIGNED_BYTES = 20;
  private static final int FORBIDDEN_MODE = 07022;
  private static final Pattern ABSOLUTE = Pattern.compile("(^|[ =>+!])/");

  private UnpackFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    String text = new String(input, UTF_8).replaceAll("\\p{Cntrl}", "");
    if (reach(text) > DEPTH) {
      return;
    }
    Path temp = Files.createTempDirectory("unpack");
    try {
      Path parent = Files.createDirectories(temp.resolve("n/".repeat(DEPTH)));
      Path tree = Files.createDirectory(parent.resolve("tree"));
      Path outside = Files.createDirectory(parent.resolve("outside"));
      Files.writeString(outside.resolve("x"), "kept");
      String layers = ABSOLUTE.matcher(text).replaceAll("$1" + outside + "/");
      List<Path> files;
      try {
        files = Layers.of(temp, layers);
      } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException notALayer) {
        return;
      }
      List<String> before = around(temp, tree);
      try {
        Unpack.unpack(files, tree, SIGNED_BYTES, layers.split(" ", -1).length);
      } catch (IOException refused) {
        // What was written before is checked too.
      }
      if (!around(temp, tree).equals(before)) {
        throw new AssertionError("something outside of the tree has changed");
      }
      checkFiles(tree);
    } finally {
      for (Path path : walk(temp).reversed()) {
        Files.delete(path);
      }
    }
  }

  /** The most levels that the paths can lead up. A hard link can repeat a symbolic one. */
  private static int reach(String text) {
    int ups = text.replace(".wh..wh..opq", "").split("\\.\\.", -1).length - 1;
    return ups * text.split("\\+", -1).length;
  }

  private static List<String> around(Path temp, Path tree) throws IOException {
    List<String> found = new ArrayList<>();
    for (Path path : walk(temp)) {
      if (!path.startsWith(tree)) {
        found.add(
            path + " " + Files.readAttributes(path, "unix:ctime,mode,nlink,size", NOFOLLOW_LINKS));
      }
    }
    return found;
  }

  private static void checkFiles(Path tree) throws IOException {
    for (Path path : walk(tree)) {
      if (!Files.isSymbolicLink(path) && !path.equals(tree)) {
        int mode = (Integer) Files.getAttribute(path, "unix:mode");
        if ((mode & FORBIDDEN_MODE) != 0
            || (!Files.isDirectory(path) && Files.size(path) > SIGNED_BYTES)) {
          throw new AssertionError("%s has the mode %o, or is too large".formatted(path, mode));
        }
      }
    }
  }

  private static List<Path> walk(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.sorted().toList();
    }
  }
}
