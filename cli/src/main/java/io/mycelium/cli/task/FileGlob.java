package io.mycelium.cli.task;

import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** The files that match a glob, by their paths from {@code base}, the part without wildcards. */
record FileGlob(Path base, List<String> names) {
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");

  /**
   * Finds the files in the order of their names. Hidden ones need a dot in the glob, as in a shell.
   */
  static FileGlob of(String glob) {
    Matcher wildcard = WILDCARD.matcher(glob);
    int cut = glob.lastIndexOf('/', wildcard.find() ? wildcard.start() : glob.length()) + 1;
    // A shell leaves the tilde of a quoted glob as it is.
    Path base =
        Path.of(
            glob.startsWith("~/")
                ? System.getProperty("user.home") + glob.substring(1, cut)
                : glob.substring(0, cut));
    List<String> names;
    try {
      names = Files.isDirectory(base) ? find(base, glob.substring(cut)) : List.of();
    } catch (PatternSyntaxException e) {
      throw new RefusedException(
          "--each '%s' is not a glob (%s); give one like 'books/*.txt'"
              .formatted(glob, e.getDescription()),
          e);
    } catch (IOException e) {
      throw LocalInputs.unreadable(base, e);
    } catch (UncheckedIOException e) {
      throw LocalInputs.unreadable(base, e.getCause());
    }
    if (names.isEmpty()) {
      throw new RefusedException(
          "--each '%s' matches no file in %s; give a glob like 'books/*.txt', or 'books/**' with subfolders"
              .formatted(glob, base.toAbsolutePath()));
    }
    if (names.size() > JobsApi.MAX_FILES) {
      throw new RefusedException(
          "--each '%s' matches more than %d files, which is the limit; split them into several jobs"
              .formatted(glob, JobsApi.MAX_FILES));
    }
    return new FileGlob(base, names);
  }

  private static List<String> find(Path base, String pattern) throws IOException {
    // In a shell, "**/" also matches no folder at all.
    PathMatcher matcher =
        base.getFileSystem().getPathMatcher("glob:" + pattern.replace("**/", "{**/,}"));
    int depth = pattern.contains("**") ? Integer.MAX_VALUE : pattern.split("/", -1).length;
    try (Stream<Path> files =
        Files.find(base, depth, (_, is) -> !is.isDirectory(), FileVisitOption.FOLLOW_LINKS)) {
      return files
          .map(base::relativize)
          .filter(matcher::matches)
          .map(Path::toString)
          .filter(name -> hiddenParts(name) <= hiddenParts(pattern))
          .limit(JobsApi.MAX_FILES + 1L)
          .sorted()
          .toList();
    }
  }

  private static long hiddenParts(String path) {
    return Stream.of(path.split("/")).filter(part -> part.startsWith(".")).count();
  }
}
