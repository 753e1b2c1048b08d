package io.mycelium.storage.replication;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Processes;
import io.mycelium.api.TaskId;
import io.mycelium.support.Executables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A program on the node's {@code PATH}, with its output in a file. */
record Program(Processes.Child child, Path log) {
  static final String DAEMON = "qemu-storage-daemon";

  private static final int MAX_LOG_CHARACTERS = 400;

  static Program start(
      ComponentContext context, TaskId task, long memoryBytes, List<String> command)
      throws IOException {
    String name = command.getFirst();
    String program =
        Executables.find(name, Executables.PATH)
            .orElseThrow(
                () ->
                    Wire.unavailable(
                        "%s is not on the PATH of node %s; 'mycelium describe node' names the package"
                            .formatted(name, context.node())));
    Path log = Files.createTempFile(context.scratch().path(), name, ".log");
    List<String> words = Stream.concat(Stream.of(program), command.stream().skip(1)).toList();
    var spec =
        new Processes.Spec(
            task, words, Map.of("PATH", Executables.PATH), Path.of("/"), memoryBytes);
    try {
      return new Program(context.processes().start(spec, log, log), log);
    } catch (IllegalStateException e) {
      throw Wire.unavailable("%s can't be started: %s".formatted(name, e.getMessage()));
    }
  }

  boolean hasEnded() {
    return child.exit().toCompletableFuture().isDone();
  }

  /** The end of its output. */
  String output() throws IOException {
    String text = new String(Files.readAllBytes(log), StandardCharsets.UTF_8).strip();
    return text.substring(Math.max(0, text.length() - MAX_LOG_CHARACTERS));
  }
}
