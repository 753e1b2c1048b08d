package io.mycelium.cli.exec;

import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which environment variables a Snakemake job gets. Their values would be stored in the
 * event log, so none is sent unasked. Without one, a workflow may silently take a default, so a
 * variable that is set here and that the workflow names must be either sent or left out by name.
 */
record SnakemakeVariables(
    Map<String, String> environment, List<String> sent, List<String> leftOut) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
  private static final Pattern SOURCE =
      Pattern.compile("(?i).*(snakefile[^/]*|\\.(smk|rules|py|sh|bash|r|rmd|jl|pl|ya?ml))");
  private static final Pattern USE =
      Pattern.compile(
          "(?:(?:environ|getenv|ENV)(?:\\.get)?\\s*[(\\[{]\\s*\\\\?[\"']?|\\$\\{*)(\\w+)|[\"'](\\w+)[\"'] (?:not )?in os\\.environ");

  /** These describe a machine or a shell, and Snakemake sets the numbers of threads. */
  private static final Pattern OF_THE_NODE =
      Pattern.compile(
          "_|PATH|HOME|USER|LOGNAME|(OLD)?PWD|SHELL|SHLVL|HOSTNAME|TERM|DISPLAY|TE?MP(DIR)?|LANG|LC_\\w+"
              + "|JAVA_HOME|CONDA_\\w+|XDG_\\w+|MYCELIUM_\\w+|\\w+_NUM_THREADS");

  private static final int MAX_SEARCHED_BYTES = 1 << 20;
  private static final int MAX_DEPTH = 4;

  /** The commands that set the sent variables. */
  String exports() {
    return sent.stream()
        .filter(name -> NAME.matcher(name).matches() && environment.containsKey(name))
        .map(name -> "export %s\n".formatted(Invocation.quoted(name + "=" + environment.get(name))))
        .collect(Collectors.joining());
  }

  /** Refuses an undecided variable that a source in or below the Snakefile's folder names. */
  void check(Path snakefile, boolean isShared) throws IOException {
    Path top = snakefile.toAbsolutePath().resolveSibling("");
    check(snakefile);
    // A shared folder may be too large to be searched for each job.
    search(top, isShared ? 1 : MAX_DEPTH);
    for (String usual : isShared ? List.of("rules", "scripts") : List.<String>of()) {
      search(top.resolve(usual), MAX_DEPTH);
    }
  }

  private void search(Path folder, int depth) throws IOException {
    for (String name : Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of).toList()) {
      Path path = folder.resolve(name);
      if (SOURCE.matcher(name).matches() && Files.isRegularFile(path)) {
        check(path);
      } else if (depth > 1 && !name.startsWith(".")) {
        search(path, depth - 1);
      }
    }
  }

  private void check(Path source) throws IOException {
    if (!Files.isReadable(source) || source.toFile().length() > MAX_SEARCHED_BYTES) {
      return;
    }
    Optional<String> undecided =
        USE.matcher(Files.readString(source, StandardCharsets.ISO_8859_1))
            .results()
            .map(use -> use.group(1) == null ? use.group(2) : use.group(1))
            .filter(name -> environment.containsKey(name) && !OF_THE_NODE.matcher(name).matches())
            .filter(name -> !sent.contains(name) && !leftOut.contains(name))
            .findFirst();
    if (undecided.isPresent()) {
      throw new RefusedException(
          "%s names the variable %s, which is set here but not on the nodes; in the profile's script 'submit', add '--env %2$s' to send its value, which viewers of the fleet can then read, or '--no-env %2$s' if jobs can do without it"
              .formatted(source, undecided.get()));
    }
  }
}
