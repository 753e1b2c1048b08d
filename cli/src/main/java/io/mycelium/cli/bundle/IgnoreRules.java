package io.mycelium.cli.bundle;

import io.mycelium.distribution.ignore.IgnoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** The ignore files of a program's folder, and the files that a bundle always or never has. */
public final class IgnoreRules extends IgnoreFiles {
  /**
   * The data of version control, Python's caches, and the swap, lock and backup files of editors.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "\\.git|\\.hg|\\.svn|__pycache__|\\.DS_Store|\\..*\\.sw[a-p]|\\.#.*|#.*#|.*~");

  private final Set<Path> leftOut = new HashSet<>();

  private IgnoreRules(Path top) {
    super(top, FILE);
  }

  /** The rules of a program's folder for its bundle. Paths must begin with this one. */
  public static IgnoreRules ofProgram(Path top) {
    return new IgnoreRules(top);
  }

  /** Also leaves out these paths. */
  IgnoreRules and(Set<Path> paths) {
    leftOut.addAll(paths);
    return this;
  }

  /** Whether a file or folder of this name is never an input of a bundle. */
  public static boolean isLeftOut(Path file) {
    return LEFT_OUT.matcher(String.valueOf(file.getFileName())).matches();
  }

  @Override
  public boolean ignores(Path file, boolean isFolder) throws IOException {
    if (!file.equals(top()) && (isLeftOut(file) || leftOut.contains(file))) {
      return true;
    }
    return ProgramFolder.FILES.stream().map(top()::resolve).noneMatch(file::equals)
        && super.ignores(file, isFolder);
  }
}
