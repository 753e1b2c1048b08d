package io.mycelium.cli.exec;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Brings back the files of Snakemake's {@code benchmark} directive. A job script does not name
 * them, so the job finds them by their heading, and returns copies in a folder of logs.
 */
final class RuleBenchmarks {
  static final String FOLDER = JobRecords.FOLDER + "/benchmarks";

  private static final String HEADING = "s\th:m:s\tmax_rss";
  private static final int MAX_BYTES = 32 << 10;

  /** Only such a table may arrive at a path that nobody has declared, or be replaced there. */
  private static final Pattern TABLE = Pattern.compile(HEADING + "[-\\w\\s.,:]*");

  private RuleBenchmarks() {}

  /** The job's commands, followed by those that copy its benchmarks. */
  static String collecting(String script) {
    return """
      begun=$(mktemp) && (
      %s
      ) && { find . -name '.?*' -prune -o -type f -newer "$begun" -size -%dc -exec sh -c '
        for file; do
          line= && IFS= read -r line <"$file"
          case $line in "%s"*) mkdir -p "$0/${file%%/*}" && cp "$file" "$0/$file" || exit ;; esac
        done' %s {} + || true; }
      """
        .formatted(script, MAX_BYTES, HEADING, FOLDER);
  }

  /** Moves the copies that have come back to their paths. */
  static void place(Path workdir) throws IOException {
    Path folder = workdir.resolve(FOLDER);
    if (!Files.isDirectory(folder)) {
      return;
    }
    List<Path> copies;
    try (Stream<Path> all = Files.walk(folder)) {
      // Hidden are the drafts of another call.
      copies =
          all.filter(Files::isRegularFile)
              .filter(copy -> !("/" + folder.relativize(copy)).contains("/."))
              .toList();
    }
    for (Path copy : copies) {
      Path target = workdir.resolve(folder.relativize(copy));
      try {
        if (isTable(copy)) {
          move(copy, target, workdir);
        }
      } finally {
        Files.deleteIfExists(copy);
      }
    }
  }

  private static void move(Path copy, Path target, Path workdir) throws IOException {
    Arrival.check(workdir, target, false);
    if (Files.exists(target) && !isTable(target)) {
      throw new RefusedException(
          "the job's benchmark would replace %s, which is none; move that file".formatted(target));
    }
    Files.createDirectories(target.resolveSibling(""));
    Files.move(copy, target, StandardCopyOption.REPLACE_EXISTING);
  }

  private static boolean isTable(Path file) throws IOException {
    return Files.size(file) < MAX_BYTES
        && TABLE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).matches();
  }
}
