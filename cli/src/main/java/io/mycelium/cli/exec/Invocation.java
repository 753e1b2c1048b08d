package io.mycelium.cli.exec;

import io.mycelium.api.TaskContext;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command with its place and its declared outputs. Does no I/O.
 *
 * @param outputs must exist after a success; one that ends with a slash is made before the start
 * @param logs come back if they exist, also after a failure
 * @param shared whether the node has the working directory itself, so that nothing is copied
 */
record Invocation(
    String workdir, List<String> command, List<String> outputs, List<String> logs, boolean shared) {

  Places places() {
    return new Places(Path.of(workdir));
  }

  /** The paths that come back from a command with this outcome. */
  List<OutputPattern> returned(boolean hasSucceeded) {
    return patterns(hasSucceeded ? Stream.concat(logs.stream(), outputs.stream()).toList() : logs);
  }

  private List<OutputPattern> patterns(List<String> texts) {
    return texts.stream().map(text -> OutputPattern.of(text, places())).toList();
  }

  /**
   * The task's input. Equal invocations give equal bytes, as reuse needs.
   *
   * @param isLive whether the standard output goes to the log
   */
  byte[] input(Collection<Path> emptyFolders, boolean isLive) {
    Map<String, Object> fields = new TreeMap<>();
    fields.put(
        "command", command.stream().map(Invocation::quoted).collect(Collectors.joining(" ")));
    fields.put("workdir", workdir);
    fields.put("outputs", lines(patterns(outputs).stream().map(OutputPattern::path)));
    fields.put("logs", lines(patterns(logs).stream().map(OutputPattern::path)));
    fields.put("folders", lines(Stream.concat(emptyFolders.stream(), foldersOfOutputs())));
    fields.put("shared", shared);
    fields.put("live", isLive);
    fields.values().removeIf(value -> value.equals("") || value.equals(false));
    byte[] input = Json.write(fields).getBytes(StandardCharsets.UTF_8);
    if (input.length > TaskContext.MAX_INPUT_BYTES) {
      throw new RefusedException(
          "the command with its outputs and empty folders has %d bytes, the limit is %d; put it into a script, and name folders instead of files"
              .formatted(input.length, TaskContext.MAX_INPUT_BYTES));
    }
    return input;
  }

  private Stream<Path> foldersOfOutputs() {
    return Stream.concat(outputs.stream(), logs.stream())
        .map(
            text -> {
              OutputPattern pattern = OutputPattern.of(text, places());
              return text.matches("[^*?\\[]*/") ? pattern.path() : pattern.base();
            })
        .filter(folder -> !places().workdir().startsWith(folder));
  }

  private String lines(Stream<Path> paths) {
    return paths.map(places()::text).distinct().sorted().collect(Collectors.joining("\n"));
  }

  /** The text as one word of a POSIX shell. */
  static String quoted(String word) {
    return word.matches("[\\w/.,:=+@%-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
