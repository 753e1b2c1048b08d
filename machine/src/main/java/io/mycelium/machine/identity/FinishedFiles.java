package io.mycelium.machine.identity;

import io.mycelium.fleet.operator.WardenException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Lists the files below a folder of the fleet directory, whatever they are called. */
public final class FinishedFiles {
  /** The folder that marks a directory whose restore has not ended. */
  public static final String UNFINISHED_RESTORE = ".mycelium-restore";

  /** The folder that a new file system has at its top. */
  public static final String LOST_AND_FOUND = "lost+found";

  /** Drafts, locks and hidden files, and the folder that a file system keeps at its top. */
  private static final Pattern LEFT_OUT =
      Pattern.compile("\\..*|.*\\.(new|partial|lock)|lost\\+found");

  private FinishedFiles() {}

  /**
   * The regular files at or below a path, in order. If the path is a link, it must lead somewhere.
   */
  public static List<Path> below(Path path) {
    if (Files.isSymbolicLink(path) && !Files.exists(path)) {
      throw new WardenException(
          "the link %s leads nowhere; mount its disk, or delete the link".formatted(path));
    }
    if (Files.isRegularFile(path)) {
      return List.of(path);
    }
    return FleetDirectory.filesIn(path).stream()
        .filter(each -> isFinished(each) && Files.exists(each))
        .flatMap(each -> below(each).stream())
        .toList();
  }

  static boolean isFinished(Path path) {
    return !LEFT_OUT.matcher(String.valueOf(path.getFileName())).matches();
  }
}
