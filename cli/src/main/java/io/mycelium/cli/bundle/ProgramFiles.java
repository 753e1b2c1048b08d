package io.mycelium.cli.bundle;

import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.Entry;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The content of a program's folder, by paths from its top.
 *
 * @param links the target of each link, with all links on the way resolved
 */
public record ProgramFiles(
    Map<String, Path> files, Set<String> executables, Map<String, String> links) {
  /**
   * The data of version control, Python's caches, and the swap, lock and backup files of editors.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "\\.git|\\.hg|\\.svn|__pycache__|\\.DS_Store|\\..*\\.sw[a-p]|\\.#.*|#.*#|.*~");

  /** The kernel reads no more of a script's first line. */
  private static final int MAX_FIRST_LINE_BYTES = 256;

  /** Whether a file or folder is no part of a bundle. */
  public static boolean isLeftOut(Path file) {
    return LEFT_OUT.matcher(String.valueOf(file.getFileName())).matches();
  }

  /** Lists a folder; refuses what a bundle can't hold. */
  static ProgramFiles read(Path folder) throws IOException {
    ProgramFiles found = new ProgramFiles(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());
    Path top = folder.toRealPath();
    found.addAll(top, top);
    return found;
  }

  private void addAll(Path top, Path folder) throws IOException {
    try (Stream<Path> children = Files.list(folder)) {
      for (Path file : children.filter(each -> !isLeftOut(each)).sorted().toList()) {
        if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
          addAll(top, file);
        } else {
          add(top, file);
        }
      }
    }
  }

  private void add(Path top, Path file) throws IOException {
    String path = pathOf(top, file);
    if (files.size() + links.size() == BundleLimits.MAX_ENTRIES) {
      throw new RefusedException(
          "%s has more than %d files: move out what the program does not need, or pack some into an archive"
              .formatted(top, BundleLimits.MAX_ENTRIES));
    }
    if (Files.isSymbolicLink(file)) {
      links.put(path, target(top, file));
    } else if (Files.isRegularFile(file)) {
      files.put(path, file);
      if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_EXECUTE)) {
        executables.add(path);
      }
    } else {
      throw new RefusedException(file + " is no file, folder or link: move it out of the folder");
    }
  }

  private static String pathOf(Path top, Path file) {
    try {
      return new Entry(top.relativize(file).toString(), 0).path();
    } catch (VerificationException e) {
      throw new RefusedException("%s: %s; rename it".formatted(top, e.getMessage()), e);
    }
  }

  private static String target(Path top, Path link) throws IOException {
    Path written = Files.readSymbolicLink(link);
    if (!Files.exists(link)) {
      throw new RefusedException(
          "the link %s points to %s, which does not exist: remove the link"
              .formatted(link, written));
    }
    Path target = link.toRealPath();
    boolean inside = target.startsWith(top);
    for (Path part : top.relativize(target)) {
      inside &= !isLeftOut(part);
    }
    if (!inside) {
      throw new RefusedException(
          "the link %s points to %s, which is not published with the folder: replace the link with a copy, or remove it"
              .formatted(link, written));
    }
    return target.equals(top) ? "." : pathOf(top, target);
  }

  /**
   * Why the first word of a command can't be started from this folder; empty if it can, or if it
   * names a program of the node.
   */
  Optional<String> whyNotRunnable(Path folder, String word) throws IOException {
    Path file = folder.resolve(word);
    if (word.startsWith("/")
        || word.startsWith("$")
        || !(word.contains("/") || Files.isRegularFile(file))) {
      return Optional.empty();
    }
    String path =
        Files.exists(file) ? folder.toRealPath().relativize(file.toRealPath()).toString() : "";
    if (!files.containsKey(path)) {
      return Optional.of("'%s' is no file in %s".formatted(word, folder));
    }
    if (!executables.contains(path)) {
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
