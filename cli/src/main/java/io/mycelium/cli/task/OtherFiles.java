package io.mycelium.cli.task;

import io.mycelium.cli.output.TerminalText;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the files in an output folder that are not among the fetched ones. It deletes nothing. */
final class OtherFiles extends SimpleFileVisitor<Path> {
  /** The search ends here, since the folder may be a whole home folder. */
  private static final int MAX_FOUND = 1_000;

  private static final int MAX_NAMED = 10;

  private final Path root;
  private final Set<String> fetched;
  private final List<String> found = new ArrayList<>();

  private OtherFiles(Path root, Set<String> fetched) {
    this.root = root;
    this.fetched = fetched;
  }

  /** The sentence that names such files, if there are any. */
  static Optional<String> notice(Path folder, Set<String> fetched) {
    List<String> found;
    try {
      OtherFiles search = new OtherFiles(folder.toRealPath(), fetched);
      Files.walkFileTree(search.root, search);
      found = search.found.stream().sorted().toList();
    } catch (IOException _) {
      // A task without outputs creates no folder.
      return Optional.empty();
    }
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Also in %s, from an earlier run or from elsewhere, and left as they are: %s%s"
                .formatted(folder, listed(found), found.size() < MAX_FOUND ? "" : " at least"));
  }

  /** The first names, and the number of the others. */
  static String listed(List<String> names) {
    return TerminalText.some(names, MAX_NAMED);
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    String name = root.relativize(file).toString();
    if (!fetched.contains(name)) {
      found.add(name);
    }
    return found.size() < MAX_FOUND ? FileVisitResult.CONTINUE : FileVisitResult.TERMINATE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException e) {
    return FileVisitResult.CONTINUE;
  }
}
