package io.mycelium.cli.task;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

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
    Path top =
        Objects.requireNonNullElse(folder.toAbsolutePath().normalize().getFileName(), folder);
    try (Stream<Path> all =
        Files.find(
            folder,
            Integer.MAX_VALUE,
            (path, found) ->
                found.isDirectory() && Arrays.equals(path.toFile().list(), new String[0]),
            FileVisitOption.FOLLOW_LINKS)) {
      return all.map(empty -> top.resolve(folder.relativize(empty))).sorted().toList();
    } catch (IOException e) {
      throw LocalInputs.unreadable(folder, e);
    } catch (UncheckedIOException e) {
      throw LocalInputs.unreadable(folder, e.getCause());
    }
  }
}
