package io.mycelium.cli.task;

import io.mycelium.distribution.ignore.IgnoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Finds the empty folders among the inputs of a task, which an upload leaves out. */
public final class EmptyFolders {
  /** The names travel in a task's input, which has a size limit. */
  private static final int MAX_FOLDERS = 50;

  private EmptyFolders() {}

  /** The outermost visible ones, by the names that the task would see. */
  public static List<String> in(List<Path> paths) {
    return paths.stream()
        .filter(path -> !path.toString().isEmpty() && Files.isDirectory(path))
        .flatMap(folder -> below(folder).stream())
        .filter(name -> !name.toString().contains("/."))
        .sorted(Comparator.comparingInt(Path::getNameCount))
        .limit(MAX_FOLDERS)
        .map(Path::toString)
        .toList();
  }

  private static List<Path> below(Path folder) {
    try {
      return LocalInputs.find(folder, IgnoreFiles.ofInputs(folder), true).stream()
          .map(empty -> LocalInputs.top(folder).resolve(folder.relativize(empty)))
          .toList();
    } catch (IOException e) {
      throw LocalInputs.unreadable(folder, e);
    }
  }
}
