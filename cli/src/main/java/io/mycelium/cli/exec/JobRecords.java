package io.mycelium.cli.exec;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * This machine's records of the jobs that an engine has submitted, in a folder of its working
 * directory. {@code ID.json} has the declarations of an open job, and {@code ID.ended} the outcome
 * of one whose outputs are back. {@code ID.running} lets a script answer once without a request,
 * and {@code ID.waits} shows that the reason for its wait was printed.
 */
record JobRecords(Path folder) {
  static final String FOLDER = ".mycelium-jobs";

  static JobRecords here() {
    return new JobRecords(Path.of(FOLDER));
  }

  static JobRecords in(Path workdir) {
    return new JobRecords(workdir.resolve(FOLDER));
  }

  private Path file(TaskId job, String kind) {
    return folder.resolve(job + "." + kind);
  }

  void add(TaskId job, Invocation invocation) throws IOException {
    Files.writeString(Files.createDirectories(folder).resolve(".gitignore"), "*\n");
    DurableFile.replace(file(job, "json"), Json.write(invocation).getBytes(StandardCharsets.UTF_8));
  }

  Optional<Invocation> open(TaskId job) throws IOException {
    Path file = file(job, "json");
    return Files.exists(file)
        ? Optional.of(Json.MAPPER.readValue(file.toFile(), Invocation.class))
        : Optional.empty();
  }

  /** Notes that a job has written this file without declaring it. */
  void noteUndeclared(Path file) throws IOException {
    Files.createDirectories(markOf(file).resolveSibling(""));
    Files.writeString(markOf(file), stamp(file));
  }

  /** Whether a file is still as such a job has written it. */
  boolean isUndeclared(Path file) throws IOException {
    return Files.exists(markOf(file)) && Files.readString(markOf(file)).equals(stamp(file));
  }

  private Path markOf(Path file) {
    return folder
        .resolve("undeclared")
        .resolve(Digest.of(file.toString().getBytes(StandardCharsets.UTF_8)).hex());
  }

  private static String stamp(Path file) throws IOException {
    return Files.size(file) + " " + Files.getLastModifiedTime(file);
  }

  Optional<String> outcome(TaskId job) throws IOException {
    Path file = file(job, "ended");
    return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
  }

  void end(TaskId job, String outcome) throws IOException {
    if (Files.exists(file(job, "json"))) {
      DurableFile.replace(file(job, "ended"), outcome.getBytes(StandardCharsets.UTF_8));
      Files.deleteIfExists(file(job, "running"));
      Files.deleteIfExists(file(job, "waits"));
      Files.deleteIfExists(file(job, "json"));
    }
  }

  /** The ids of the open jobs. */
  Set<String> openIds() {
    return Stream.ofNullable(folder.toFile().list())
        .flatMap(Stream::of)
        .filter(name -> name.endsWith(".json"))
        .map(name -> name.substring(0, name.lastIndexOf('.')))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** False if that was noted before, or the job has no record. */
  boolean noteWait(TaskId job) throws IOException {
    return Files.exists(file(job, "json")) && file(job, "waits").toFile().createNewFile();
  }

  void noteRunning(TaskId job) throws IOException {
    Files.writeString(file(job, "running"), "running\n");
  }
}
