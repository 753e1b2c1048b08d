package io.mycelium.cli.task;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.LikelySecrets;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The files that match a glob, by their paths from {@code base}, the part without wildcards. */
public record FileGlob(Path base, List<String> names) {
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");

  /** A list of names in braces, in a part without wildcards. A list of extensions is none. */
  private static final Pattern NAMES =
      Pattern.compile("(?<![^/])[^/*?.{]*\\{([^/*?\\[\\]{}]+)}(?=[^/*?]*(?:/|$))");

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
    requireListed(glob, glob.substring(cut), names);
    return new FileGlob(base, names);
  }

  /** Refuses a name in braces that has no file, as a shell's command would fail for it. */
  private static void requireListed(String glob, String pattern, List<String> names) {
    for (Matcher list = NAMES.matcher(pattern); list.find(); ) {
      for (String name : list.group(1).split(",", -1)) {
        PathMatcher one =
            matcher(pattern.substring(0, list.start(1)) + name + pattern.substring(list.end(1)));
        if (names.stream().map(Path::of).noneMatch(one::matches)) {
          throw new RefusedException(
              "--each '%s' matches no file for '%s'; correct that name, or take it out of the braces"
                  .formatted(glob, name));
        }
      }
    }
  }

  private static PathMatcher matcher(String pattern) {
    // In a shell, "**/" also matches no folder at all.
    return FileSystems.getDefault().getPathMatcher("glob:" + pattern.replace("**/", "{**/,}"));
  }

  /**
   * The files of a job. A likely secret that a wildcard has matched is refused, unless a line of an
   * ignore file leaves it out or allows it. Other matches are items whatever such a file says.
   */
  public static FileGlob ofItems(String glob) {
    FileGlob found = of(glob);
    List<Path> files = found.names.stream().map(found.base::resolve).toList();
    files.forEach(FileTransfers::check);
    if (!WILDCARD.matcher(glob).find()) {
      return found;
    }
    IgnoreFiles rules = IgnoreFiles.ofInputs(found.base);
    List<Path> kept = new ArrayList<>();
    List<Path> secrets = new ArrayList<>();
    try {
      for (Path file : files) {
        if (!LikelySecrets.isOne(found.base, file)) {
          kept.add(file);
        } else if (rules.highestIgnored(file).isEmpty()) {
          kept.add(file);
          secrets.add(file);
        }
      }
      Refusals.ifAny(LikelySecrets.refusal(rules, secrets, ""));
    } catch (IOException e) {
      throw LocalInputs.unreadable(found.base, e);
    }
    if (kept.isEmpty()) {
      throw new RefusedException(
          "--each '%s' matches only secrets that %s leaves out; give another glob"
              .formatted(glob, IgnoreFiles.FILE));
    }
    return new FileGlob(
        found.base, kept.stream().map(file -> found.base.relativize(file).toString()).toList());
  }

  private static List<String> find(Path base, String pattern) throws IOException {
    PathMatcher matcher = matcher(pattern);
    int depth = pattern.contains("**") ? Integer.MAX_VALUE : pattern.split("/", -1).length;
    int lastPart = pattern.lastIndexOf('/') + 1;
    Predicate<Path> shown = visible(pattern);
    Predicate<Path> entered =
        pattern.indexOf("**", lastPart) < 0 ? visible(pattern.substring(0, lastPart)) : shown;
    List<String> names = new ArrayList<>();
    Files.walkFileTree(
        base,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        depth,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes is) {
            return entered.test(base.relativize(folder))
                ? FileVisitResult.CONTINUE
                : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes is) {
            Path name = base.relativize(file);
            if (!is.isDirectory() && matcher.matches(name) && shown.test(name)) {
              names.add(name.toString());
            }
            return names.size() > JobsApi.MAX_FILES
                ? FileVisitResult.TERMINATE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (shown.test(base.relativize(file))) {
              throw e;
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return names.stream().sorted().toList();
  }

  /** Whether the hidden parts of a path match those of the pattern, in their order. */
  private static Predicate<Path> visible(String pattern) {
    List<PathMatcher> named =
        hiddenParts(pattern).stream()
            .map(part -> FileSystems.getDefault().getPathMatcher("glob:" + part))
            .toList();
    return path -> {
      List<String> parts = hiddenParts(path.toString());
      return parts.size() <= named.size()
          && IntStream.range(0, parts.size())
              .allMatch(at -> named.get(at).matches(Path.of(parts.get(at))));
    };
  }

  private static List<String> hiddenParts(String path) {
    return Stream.of(path.split("/")).filter(part -> part.startsWith(".")).toList();
  }
}
