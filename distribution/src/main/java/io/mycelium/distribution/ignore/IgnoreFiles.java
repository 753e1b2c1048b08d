package io.mycelium.distribution.ignore;

import io.mycelium.distribution.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The ignore files of a tree, with git's rules: the last matching line of the nearest file decides,
 * and nothing in an ignored folder is included again. Each file is read once.
 */
public class IgnoreFiles {
  /** The name of the files that list the paths to leave out of a bundle or an upload. */
  public static final String FILE = ".myceliumignore";

  private static final String GIT_FILE = ".gitignore";
  private static final int MAX_FILE_BYTES = 1 << 20;

  private final Path top;
  private final String name;
  private final Map<Path, List<IgnorePattern>> patterns = new HashMap<>();

  /** The rules of the files with this name. Paths must begin with {@code top}. */
  protected IgnoreFiles(Path top, String name) {
    this.top = top;
    this.name = name;
  }

  /** The rules of a folder of input files, which leave out nothing else but their own files. */
  public static IgnoreFiles ofInputs(Path top) {
    return new IgnoreFiles(top, FILE);
  }

  /** The sentence that tells how to leave out or allow a path of a folder. */
  public static String remedy(Path top, String path) {
    return "Add a line for each to %s: '/%2$s' leaves it out, and '!/%2$s' allows it"
        .formatted(top.resolve(FILE), IgnorePattern.quote(path));
  }

  /** The folder that the rules are for. */
  public Path top() {
    return top;
  }

  /** Git's rules for a tree, with the lines of these further files, of which the last wins. */
  public static IgnoreFiles ofGit(Path top, List<Path> excludes) throws IOException {
    IgnoreFiles rules = new IgnoreFiles(top, GIT_FILE);
    List<IgnorePattern> first = new ArrayList<>();
    for (Path file : excludes) {
      first.addAll(read(file));
    }
    first.addAll(read(top.resolve(GIT_FILE)));
    rules.patterns.put(top, first);
    return rules;
  }

  /** Whether a file or folder is ignored, given that the folders above it are not. */
  public boolean ignores(Path file, boolean isFolder) throws IOException {
    if (file.equals(top)) {
      return false;
    }
    if (name.equals(FILE) && file.endsWith(FILE)) {
      return true;
    }
    return lastLine(file, isFolder, _ -> true).filter(line -> !line.negated()).isPresent();
  }

  /** Whether it is ignored by its name, and not by a line for all files of a folder. */
  public boolean ignoresByName(Path file, boolean isFolder) throws IOException {
    return lastLine(file, isFolder, IgnorePattern::namesFiles)
        .filter(line -> !line.negated())
        .isPresent();
  }

  /** Whether a line with {@code !} matches this file or folder. */
  public boolean includes(Path file, boolean isFolder) throws IOException {
    return lastLine(file, isFolder, IgnorePattern::negated).isPresent();
  }

  /** Whether a line with {@code !} names this file. One for all files of a folder does not. */
  boolean allows(Path file) throws IOException {
    return lastLine(file, false, line -> line.negated() && line.namesFiles()).isPresent();
  }

  private Optional<IgnorePattern> lastLine(
      Path file, boolean isFolder, Predicate<IgnorePattern> counts) throws IOException {
    Path folder = file;
    while (!folder.equals(top)) {
      folder = folder.resolveSibling("");
      List<IgnorePattern> lines = patternsIn(folder);
      String path = lines.isEmpty() ? "" : composed(folder.relativize(file).toString());
      for (IgnorePattern line : lines.reversed()) {
        if (counts.test(line) && line.matches(path, isFolder)) {
          return Optional.of(line);
        }
      }
    }
    return Optional.empty();
  }

  /** The highest ignored folder above a path, or else the path if it is ignored itself. */
  public Optional<Path> highestIgnored(Path file) throws IOException {
    Path each = top;
    for (Path part : top.relativize(file)) {
      each = each.resolve(part);
      boolean isFolder =
          Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)
              || Files.notExists(each, LinkOption.NOFOLLOW_LINKS);
      if (ignores(each, isFolder)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  private List<IgnorePattern> patternsIn(Path folder) throws IOException {
    List<IgnorePattern> lines = patterns.get(folder);
    if (lines == null) {
      Path file = folder.resolve(name);
      if (name.equals(FILE)
          && Files.exists(file, LinkOption.NOFOLLOW_LINKS)
          && !Files.isRegularFile(file)) {
        throw new IOException(
            "%s is neither a file nor a link to one, so it would exclude nothing: replace it with a file, or delete it"
                .formatted(file));
      }
      lines = read(file);
      patterns.put(folder, lines);
    }
    return lines;
  }

  private static List<IgnorePattern> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return List.of();
    }
    if (Files.size(file) > MAX_FILE_BYTES) {
      throw new IOException(
          "%s has more than %d bytes: shorten it".formatted(file, MAX_FILE_BYTES));
    }
    // Git accepts comments in any encoding. An invalid byte of a pattern matches one of a name.
    return composed(TextFile.lenient(Files.readAllBytes(file)))
        .lines()
        .flatMap(line -> IgnorePattern.parse(line).stream())
        .toList();
  }

  /** On macOS, a name and its pattern may spell one accent in two ways. */
  private static String composed(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFC);
  }
}
