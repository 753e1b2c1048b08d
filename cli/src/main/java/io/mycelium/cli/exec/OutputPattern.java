package io.mycelium.cli.exec;

import io.mycelium.distribution.ignore.IgnorePattern;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A declared output: a file, a folder, or a glob of the shell. Does no I/O.
 *
 * @param base the last folder that it names without a wildcard
 * @param rest its parts below that folder
 */
record OutputPattern(Path base, Path rest) {
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");

  /** Refuses a pattern that could leave its path, or that the node's shell would read otherwise. */
  static OutputPattern of(String text, Places places) {
    if (("/" + text + "/").contains("/../")) {
      throw new RefusedException(
          "the output %s has '..'; give its absolute path instead".formatted(text));
    }
    if (text.contains("**")) {
      throw new RefusedException(
          "the output %s has '**'; name a folder, or write one '*' for each level".formatted(text));
    }
    Path path = places.resolve(text, "the output");
    if (places.workdir().startsWith(path)) {
      throw new RefusedException(
          "the output %s holds the working directory; name what is in it, such as '*.txt'"
              .formatted(text));
    }
    Path base = path.startsWith(places.workdir()) ? places.workdir() : Path.of("/");
    for (Path part : base.relativize(path.resolveSibling(""))) {
      if (WILDCARD.matcher(part.toString()).find()) {
        break;
      }
      base = base.resolve(part);
    }
    return new OutputPattern(base, base.relativize(path));
  }

  Path path() {
    return base.resolve(rest);
  }

  /** Whether a path is one that the pattern names, or lies below one. */
  boolean covers(Path path) {
    if (!path.startsWith(base) || path.getNameCount() < path().getNameCount()) {
      return false;
    }
    Path below = base.relativize(path);
    return IntStream.range(0, rest.getNameCount())
        .allMatch(at -> matches(rest.getName(at), below.getName(at)));
  }

  private static boolean matches(Path glob, Path name) {
    // As in a shell, only a dot matches the dot of a hidden file.
    if (name.toString().startsWith(".") && !glob.toString().startsWith(".")) {
      return false;
    }
    return glob.equals(name) || IgnorePattern.matchesName(glob.toString(), name.toString());
  }
}
