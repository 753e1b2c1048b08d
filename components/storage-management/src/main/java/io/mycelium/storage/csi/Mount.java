package io.mycelium.storage.csi;

import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.mycelium.storage.csi.Calls.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One line of the kernel's mount table.
 *
 * @param device the source, or the device whose node is bound here
 */
record Mount(Path point, String device, String type, boolean isBlock, boolean isReadOnly) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /** The mounts of this process, oldest first. */
  static List<Mount> all() throws IOException {
    return parse(new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), UTF_8));
  }

  static List<Mount> parse(String table) {
    return table.lines().flatMap(Mount::readable).toList();
  }

  /** No volume is at a path that the JVM's locale can't encode. */
  private static Stream<Mount> readable(String line) {
    try {
      return Stream.of(of(line));
    } catch (InvalidPathException e) {
      return Stream.empty();
    }
  }

  private static Mount of(String line) {
    List<String> fields = List.of(line.split(" ", -1));
    int separator = fields.indexOf("-");
    String type = fields.get(separator + 1);
    boolean isBlock = type.endsWith("tmpfs") && fields.get(3).matches("/loop\\d+");
    String point =
        ESCAPE
            .matcher(fields.get(4))
            .replaceAll(
                it ->
                    Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 8))));
    return new Mount(
        Path.of(point),
        isBlock ? "/dev" + fields.get(3) : fields.get(separator + 2),
        type,
        isBlock,
        fields.get(5).startsWith("ro"));
  }

  /** A path without symbolic links in its parent, as the table has it. It need not exist. */
  static Path resolved(Path path) throws IOException {
    if (Files.isSymbolicLink(path)) {
      throw refusal(INVALID_ARGUMENT, "%s is a symbolic link; name its target".formatted(path));
    }
    Path parent = path.resolveSibling("");
    return Files.exists(parent) ? parent.toRealPath().resolve(path.getFileName()) : path;
  }

  /** Also true for the copies that propagation makes where a parent folder is mounted twice. */
  boolean isAt(Path path) {
    try {
      return point.equals(path)
          || (Objects.equals(point.getFileName(), path.getFileName())
              && Files.isSameFile(point.resolveSibling(""), path.resolveSibling("")));
    } catch (IOException e) {
      return false;
    }
  }
}
