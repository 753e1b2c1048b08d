package io.mycelium.cli.bundle;

import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.bundle.Pack;
import io.mycelium.distribution.bundle.ProgramTree;
import io.mycelium.distribution.bundle.ProgramVariables;
import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.LikelySecrets;
import io.mycelium.distribution.ignore.PathList;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.operator.RefusedException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.text.Normalizer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The files of a program's folder that its bundle holds.
 *
 * @param top the real path of the folder
 * @param tree has the target of each link with all links on the way resolved
 */
record ProgramFiles(Path top, ProgramTree tree) {
  /** The kernel reads no more of a script's first line. */
  static final int MAX_FIRST_LINE_BYTES = 256;

  private static final String OR_IGNORE = "or list it in " + IgnoreRules.FILE;

  /** Lists a folder; refuses files that a bundle can't hold, or that look private. */
  static ProgramFiles read(Path folder, Set<Path> leftOut) throws IOException {
    Path top = folder.toRealPath();
    ProgramFiles found =
        new ProgramFiles(top, new ProgramTree(new TreeMap<>(), new TreeSet<>(), new TreeMap<>()));
    IgnoreRules rules = IgnoreRules.ofProgram(top).and(leftOut);
    var _ = found.addAll(top, rules, 0);
    IgnoreFiles git = GitRules.of(top);
    Collection<Path> files = found.tree().files().values();
    Refusals.ifAny(LikelySecrets.refusalInProgram(rules, git, files));
    Refusals.ifAny(GitIgnoredFiles.refusal(rules, git, files));
    return found;
  }

  /** Returns the number of paths, with those counted before. */
  private int addAll(Path folder, IgnoreRules rules, int before) throws IOException {
    List<Path> children;
    try (Stream<Path> listed = Files.list(folder)) {
      children = listed.sorted().toList();
    }
    int paths = before;
    for (Path file : children) {
      boolean isFolder = Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS);
      if (rules.ignores(file, isFolder)) {
        continue;
      }
      if (++paths > Pack.MAX_PATHS) {
        throw new RefusedException(
            "%s has more than %d files and folders: list what the program does not need in %s"
                .formatted(top, Pack.MAX_PATHS, IgnoreRules.FILE));
      }
      if (isFolder) {
        paths = addAll(file, rules, paths);
      } else {
        add(file, rules);
      }
    }
    return paths;
  }

  private void add(Path file, IgnoreRules rules) throws IOException {
    String path = pathOf(file);
    PosixFileAttributes kind =
        Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (kind.isSymbolicLink()) {
      tree.links().put(path, target(file, rules));
    } else if (kind.isRegularFile()) {
      tree.files().put(path, file);
      if (kind.permissions().contains(PosixFilePermission.OWNER_EXECUTE)) {
        tree.executables().add(path);
      }
    } else {
      throw new RefusedException(
          "%s is no file, folder or link: move it out of the folder, %s"
              .formatted(file, OR_IGNORE));
    }
  }

  private String pathOf(Path file) {
    String path = top.relativize(file).toString();
    if (!names(path, file)) {
      throw new RefusedException(
          "the name of %s is not UTF-8, or no UTF-8 locale is installed: rename it, %s"
              .formatted(file, OR_IGNORE));
    }
    try {
      return Pack.checkPath(path);
    } catch (VerificationException e) {
      throw new RefusedException(
          "%s: %s; rename it, %s".formatted(top, e.getMessage(), OR_IGNORE), e);
    }
  }

  /** A path compares by its bytes, while its text loses the bytes that are not UTF-8. */
  private boolean names(String path, Path file) {
    try {
      return top.resolve(path).equals(file);
    } catch (InvalidPathException notInThisLocale) {
      return false;
    }
  }

  private String target(Path link, IgnoreRules rules) throws IOException {
    Path target = Files.exists(link) ? link.toRealPath() : null;
    if (target != null && target.startsWith(top) && rules.highestIgnored(target).isEmpty()) {
      return target.equals(top) ? "." : pathOf(target);
    }
    refuseVirtualEnvironment(link.resolveSibling("").resolveSibling(""));
    throw new RefusedException(
        "the link %s points to %s, which %s, %s"
            .formatted(
                link,
                Files.readSymbolicLink(link),
                target == null
                    ? "does not exist: remove the link"
                    : "is not published with the folder: replace the link with a copy, remove it",
                OR_IGNORE));
  }

  private void refuseVirtualEnvironment(Path folder) {
    if (folder.startsWith(top) && Files.exists(folder.resolve("pyvenv.cfg"))) {
      throw new RefusedException(
          ("%s is a Python virtual environment, which works only on this machine: add %s to"
                  + " %s. To bundle libraries, run 'python3 -m pip install --target vendor -r"
                  + " requirements.txt' in the folder, and add 'env: {PYTHONPATH: vendor}' to %s")
              .formatted(
                  folder,
                  folder.equals(top)
                      ? "the lines '/bin/', '/include/', '/lib/' and '/lib64'"
                      : "the line '/%s/'".formatted(top.relativize(folder)),
                  top.resolve(IgnoreRules.FILE),
                  ProgramFolder.description(top).getFileName()));
    }
  }

  /** A warning of the names in decomposed form, if there are any. */
  Optional<String> warning() {
    List<String> decomposed =
        tree.files().keySet().stream()
            .filter(path -> !Normalizer.isNormalized(path, Normalizer.Form.NFC))
            .toList();
    return decomposed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "warning: these names have a letter and its accent as two characters, and on Linux the usual spelling does not find them: %s. Rename them in the form NFC."
                .formatted(PathList.of(decomposed)));
  }

  /** The file of the bundle that a path names, also through links. */
  Optional<Path> published(String path) throws IOException {
    File file = new File(top.toFile(), path);
    return file.isFile()
        ? Optional.ofNullable(
            tree.files().get(top.relativize(file.toPath().toRealPath()).toString()))
        : Optional.empty();
  }

  /**
   * Why the first word of a command can't be started from this folder; empty if it can, or if it
   * names a program of the node.
   */
  Optional<String> whyNotRunnable(Path folder, String word) throws IOException {
    Path file = folder.resolve(word);
    if (word.startsWith("/")
        || word.startsWith("$")
        || ProgramVariables.INSIDE.matcher(word).find()
        || !(word.contains("/") || Files.isRegularFile(file))) {
      return Optional.empty();
    }
    String path =
        Files.exists(file) ? folder.toRealPath().relativize(file.toRealPath()).toString() : "";
    if (!tree.files().containsKey(path)) {
      return Optional.of(
          Files.isRegularFile(file)
              ? "'%s' is not published with %s: see %s".formatted(word, folder, IgnoreRules.FILE)
              : "'%s' is no file in %s".formatted(word, folder));
    }
    if (!tree.executables().contains(path)) {
      return Optional.of(
          "'%s' is not executable: run chmod +x '%s', or name its interpreter first, as in [sh, %s]"
              .formatted(word, file, word));
    }
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(MAX_FIRST_LINE_BYTES), StandardCharsets.UTF_8);
      return start.matches("(?s)(\\ufeff#!|#![^\\n]*\\r).*")
          ? Optional.of(
              "the line #! of '%s' has a byte order mark or ends with CR: save the file as UTF-8 without the mark, and with LF line ends"
                  .formatted(word))
          : Optional.empty();
    }
  }
}
