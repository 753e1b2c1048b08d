package io.mycelium.testbed.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Verbs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Files go to a task and come back through the command line, and the audit knows their origin. */
@Tag("programs")
final class FileCommandsEndToEnd {
  @RegisterExtension
  static final FleetExtension FLEET = FleetExtension.of(FleetPlan.aFleet().withNodes(2));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();

  private String path(String name) {
    return fleet.work().resolve(name).toString();
  }

  private Path write(String name, String text) throws IOException {
    Path file = fleet.work().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private void publish(String name, String script) throws IOException {
    write(
        name + "/component.yaml",
        "component: %s\noperations: {main: {command: [sh, main.sh]}}".formatted(name));
    write(name + "/main.sh", "set -e\n" + script);
    verbs.done("publish", path(name));
  }

  private static String digest(String text) {
    return Digest.of(text.getBytes(UTF_8)).hex();
  }

  @Test
  void run_sendsFilesAndFolders_andNeverOverwritesUnasked() throws IOException {
    publish("copy", "cp -RL \"$MYCELIUM_INPUTS\"/. \"$MYCELIUM_OUTPUTS\"; echo copied");
    String large = "0123456789abcdef".repeat(200_000);
    Map<String, String> files =
        Map.of("in/a b.txt", "one", "in/deep/книга", large, "in/same", large, "in/empty", "");
    for (var file : files.entrySet()) {
      write(file.getKey(), file.getValue());
    }

    assertThat(verbs.done("run", "copy", "main", "--file", path("in"), "--output-dir", path("out")))
        .contains("copied", "Fetched 4 output files");
    files.forEach(
        (name, text) ->
            assertThat(Path.of(path("out"), name)).hasBinaryContent(text.getBytes(UTF_8)));

    Path edited = write("out/in/a b.txt", "mine");
    verbs.done(
        "task",
        "submit",
        "--id",
        "again",
        "--component",
        "copy",
        "--operation",
        "main",
        "--file",
        path("in"),
        "--wait");
    assertThat(verbs.done("describe", "task", "again"))
        .contains("inputs:", "outputs:", "in/a b.txt", digest(large));
    assertThat(verbs.refused("task", "output", "again", "--output-dir", path("out")))
        .contains("--overwrite");
    assertThat(edited).hasContent("mine");
    verbs.done("task", "output", "again", "--output-dir", path("out"), "--overwrite");
    assertThat(edited).hasContent("one");
    assertThat(verbs.done("run", "copy", "main", "--file", edited.toString()))
        .contains("Not fetched: the output file 'a b.txt'", "mycelium task output task-");
  }

  private int runInto(Path file, Path input) throws IOException, InterruptedException {
    return Internals.builder(verbs, Map.of(), "run", "cat", "main", "--file", input.toString())
        .redirectErrorStream(false)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .redirectOutput(file.toFile())
        .start()
        .waitFor();
  }

  @Test
  void run_intoAFile_writesTheExactBytes_orFails() throws IOException, InterruptedException {
    publish("cat", "cat \"$MYCELIUM_INPUTS/bytes\"; echo own >\"$MYCELIUM_OUTPUTS/stdout\"");
    Path saved = fleet.work().resolve("saved");
    for (int times : new int[] {1, 20_000}) {
      Path bytes = write("bytes", "a\r\n\0\033[0m".repeat(times));
      assertThat(runInto(saved, bytes)).isZero();
      assertThat(saved).hasSameBinaryContentAs(bytes);
    }
    assertThat(runInto(Path.of("/dev/full"), Path.of(path("bytes")))).isOne();
  }

  @Test
  void output_hasALineage_andARerunUsesItsRelease() throws IOException {
    publish(
        "upper",
        "echo working >&2; tr a-z A-Z <\"$MYCELIUM_INPUTS/word\" >\"$MYCELIUM_OUTPUTS/loud\"");
    Path word = write("word", "lineage");
    verbs.done(
        "task",
        "submit",
        "--id",
        "made",
        "--component",
        "upper",
        "--operation",
        "main",
        "--on",
        "node-2",
        "--file",
        word.toString(),
        "--output-dir",
        path("made"));
    JsonNode task = fleet.anyReady().api().get("/v1/tasks/made").body();
    String publisher =
        fleet
            .anyReady()
            .api()
            .get("/v1/releases/upper@0.1.0")
            .body()
            .at("/facts/publisher")
            .asText();
    String[] origin = {
      "output 'loud' of attempt 1 of task made",
      "upper@0.1.0 (published with key " + publisher,
      "'word' (%s)".formatted(digest("lineage"))
    };

    assertThat(publisher).isNotEmpty();
    assertThat(verbs.done("audit", "why", "file", path("made/loud")))
        .contains(origin)
        .contains(") on node-2");
    assertThat(verbs.done("audit", "why", "file", word.toString()))
        .contains("made by no task", "gave it to task made as 'word'");
    assertThat(verbs.done("audit", "why", "file", task.at("/facts/logs/0/digest").asText()))
        .contains("is the log");
    assertThat(verbs.refused("audit", "why", "file", digest("unknown"))).contains("no task");
    verbs.done("audit", "export", path("export"));
    assertThat(
            verbs.done(
                "audit",
                "why",
                "file",
                digest("LINEAGE").substring(0, 12),
                "--file",
                path("export")))
        .contains(origin);

    publish("upper", "echo $MYCELIUM_TASK >\"$MYCELIUM_OUTPUTS/loud\"");
    verbs.done(
        "task",
        "submit",
        "--id",
        "varies",
        "--component",
        "upper",
        "--operation",
        "main",
        "--versions",
        "0.1.1",
        "--wait");
    assertThat(verbs.done("task", "rerun", "made")).contains("upper@0.1.0", "are equal");
    assertThat(verbs.refused("task", "rerun", "varies"))
        .contains("differs", "output 'loud': " + digest("varies\n"));
  }

  @Test
  void submit_withAFileThatNoNodeHas_isRefusedUntilItIsUploaded() throws IOException {
    publish("read", "cat \"$MYCELIUM_INPUTS/late\"");
    FleetClient client =
        FleetClient.of(List.of(Internals.base(fleet.anyReady().api())), Internals.token(fleet), "");
    TaskSubmission task =
        TaskSubmission.of(new TaskId("late"), "read", "main", new byte[0])
            .withFiles(List.of(new NamedFile("late", 7, digest("at last"))));

    assertThatThrownBy(() -> client.submit(task))
        .hasMessageContaining("input file 'late': no node has");
    assertThat(client.task(task.id())).isEmpty();
    assertThat(
            client
                .files()
                .upload(write("late", "at last"), FileTransfers.Listener.NONE)
                .named("late"))
        .isEqualTo(task.files().getFirst());
    assertThat(client.run(task, Duration.ofMinutes(1)).result())
        .asString(UTF_8)
        .isEqualTo("at last");
  }
}
