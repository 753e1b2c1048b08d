package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job and a schedule with batches, which 0.4.0 has stored, go on with a task for each item. */
@Tag("upgrade")
final class ReleasedBatchesEndToEnd {
  private static final String RELEASE_COMMIT = "83f691abd";

  private final Path temp;
  private final Program fleet;

  ReleasedBatchesEndToEnd(@TempDir Path temp) throws IOException {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  @Test
  void openJob_keepsItsEndedBatches_andRunsTheOtherItemsAsTasks() throws Exception {
    Path folder = Files.createDirectory(temp.resolve("echo"));
    Files.writeString(
        folder.resolve("component.yaml"),
        "{component: echo, operations: {main: {command: [sh, main.sh]}}}");
    Files.writeString(
        folder.resolve("main.sh"),
        """
        echo >>"$MYCELIUM_STATE/$MYCELIUM_INPUT_LINE"
        runs=$(wc -l <"$MYCELIUM_STATE/$MYCELIUM_INPUT_LINE")
        if [ "$MYCELIUM_INPUT_LINE$runs" = d1 ]; then echo waiting >&2; sleep 600; fi
        printf %s "$MYCELIUM_INPUT_LINE$runs"
        """);
    Path lines = Files.writeString(temp.resolve("lines"), "a\nb\nc\nd\ne\nf\n");
    String items = " --batch 2 --parallel 1 --each-line " + lines;
    String release = execute(Program.HOME + "/compatibility/build-release " + RELEASE_COMMIT);
    String old = release.strip() + "/mycelium %s --data " + fleet.data();
    execute(old.formatted("up --nodes 1 --detach"));
    execute(old.formatted("publish " + folder));
    execute(
        old.formatted(
            "schedule add rare --cron @yearly --component echo --operation main" + items));
    execute(old.formatted("run echo main --job open --detach" + items));
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> execute(old.formatted("task logs job.open.3-4")).contains("waiting"));
    execute(old.formatted("down"));

    fleet.done("up", "--detach");
    Path out = temp.resolve("out");
    fleet.done(("run echo main --job open --output-dir " + out + items).split(" ", -1));

    assertThat(Stream.of(1, 2, 3, 4, 5, 6).map(n -> out.resolve("line-" + n + "/stdout")))
        .map(Files::readString)
        .containsExactly("a1", "b1", "c2", "d2", "e1", "f1");
    fleet.done("schedule", "trigger", "rare");
    assertThat(fleet.done("job", "status", "rare.manual-1", "--wait")).contains("6 of 6");
    assertThat(fleet.done("get", "tasks"))
        .contains("job.open.1-2", "job.open.6", "job.rare.manual-1.2")
        .doesNotContain("job.open.5-6", "job.rare.manual-1.1-2");
  }

  private static String execute(String line) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(List.of(line.split(" ", -1)));
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(line + " has failed: " + output);
    }
    return output;
  }
}
