package io.mycelium.distribution.bundle;

import io.mycelium.distribution.Digest;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files and the memory of one operation of a program.
 *
 * @param sources null if it sees all files of its release
 * @param memoryBytes the limit of each attempt; 0 for that of the component
 * @param scratch whether it runs in a writable folder with its sources and inputs
 * @param outputs patterns, each of which must match an output file
 */
public record OperationSpec(
    @Nullable Sources sources, long memoryBytes, boolean scratch, List<String> outputs) {
  /** That of an operation which declares none of these. */
  public static final OperationSpec NONE = new OperationSpec(null, 0, false, List.of());

  private static final int MAX_PATHS = 256;

  /**
   * The only files of its release that an operation sees.
   *
   * @param paths files, links and folders
   * @param digest their {@link ProgramTree#digest}, which a node checks before it runs them
   */
  public record Sources(List<String> paths, Digest digest) {
    /** Refuses paths that leave the release. */
    public Sources {
      Names.checkCount("sources", paths.size(), MAX_PATHS);
      paths.forEach(Pack::checkPath);
      paths = List.copyOf(paths);
    }
  }

  /** Refuses malformed patterns. */
  public OperationSpec {
    if (memoryBytes < 0) {
      throw Extras.malformed("the memory of an operation is %d bytes".formatted(memoryBytes));
    }
    Names.checkCount("outputs", outputs.size(), MAX_PATHS);
    outputs.forEach(OperationSpec::checkOutput);
    outputs = List.copyOf(outputs);
  }

  /** Returns the text, if it is a pattern of output files. */
  public static String checkOutput(String pattern) {
    try {
      var _ = matcher(Pack.checkPath(pattern));
      return pattern;
    } catch (PatternSyntaxException e) {
      throw Extras.malformed(
          "'%s' is no pattern like *.bam, plots or **/*.{png,svg}: %s"
              .formatted(Names.shorten(pattern), e.getDescription()));
    }
  }

  /** Tests whether a pattern matches a relative path, or one of its folders. */
  public static Predicate<Path> matcher(String pattern) {
    // In Java's syntax, "**/" needs at least one folder.
    PathMatcher glob =
        FileSystems.getDefault().getPathMatcher("glob:" + pattern.replace("**/", "{**/,}"));
    return file -> Stream.iterate(file, Objects::nonNull, Path::getParent).anyMatch(glob::matches);
  }
}
