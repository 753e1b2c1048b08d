package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log of a released fleet is signed, exported, archived, restored and tampered with. */
@Tag("fleet")
final class ProofEndToEnd {
  private static final String SUBMIT = "task submit --id again --component empty --operation ";

  private final Path temp;
  private final Program fleet;
  private final Program restored;

  ProofEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
    this.restored = new Program(temp, "restored");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    restored.run("down");
    fleet.assertNoOrphan();
  }

  @Test
  void log_ofARelease_isProvenFromItsFirstStartOn() throws Exception {
    Samples.unzip(Program.HOME.resolve("compatibility/0.1.0/fleet.zip"), fleet.data());
    assertThat(fleet.done("audit", "verify"))
        .contains("intact", "last good checkpoint: none", "can't show a cut tail");
    checkExportWithoutEndorsement();

    fleet.done("up", "--nodes", "2", "--detach");
    fleet.done((SUBMIT + "nothing --wait").split(" "));
    assertThat(json(fleet.done("audit", "checkpoints", "--sign", "-o", "json"))).hasSize(2);
    assertThat(fleet.done("audit", "verify"))
        .contains("signed by node", "the first checkpoint was signed at");
    checkExport();
    checkArchive();
    fleet.done("backup", temp.resolve("fleet.backup").toString());
    fleet.done("down");

    checkTampering();
    restored.done("restore", temp.resolve("fleet.backup").toString());
    restored.done("journal", "end-hold");
    restored.done("up", "--detach");
    restored.done("audit", "checkpoints", "--sign");
    assertThat(restored.done("audit", "verify")).contains("was restored from a backup");
    checkArchivedTask(restored);
  }

  private void checkExportWithoutEndorsement() throws Exception {
    String file = temp.resolve("old.export").toString();
    fleet.done("audit", "export", file);
    String authority =
        json(fleet.doneAlone("audit", "verify", file, "-o", "json")).path("authority").asText();

    assertThat(fleet.refused("audit", "verify", file, "--root", root())).contains("--authority");
    fleet.doneAlone("audit", "verify", file, "--authority", authority);
  }

  private void checkExport() throws Exception {
    Path file = temp.resolve("all.export");
    fleet.done("audit", "export", file.toString());
    assertThat(fleet.doneAlone("audit", "verify", file.toString(), "--root", root()))
        .contains("intact", "root: " + root());
    assertThat(fleet.refused("audit", "verify", file.toString(), "--root", "0".repeat(64)))
        .contains("with the root " + root());
    assertThat(fleet.doneAlone("audit", "at", "now", "tasks", "--file", file.toString()))
        .contains("again", "succeeded");
    assertThat(fleet.refused("audit", "export", file.toString())).contains("not overwritten");

    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length / 2));
    assertThat(fleet.refused("audit", "verify", file.toString())).contains("is truncated");

    Path csv = temp.resolve("events.csv");
    assertThat(fleet.refused("audit", "export", csv.toString(), "--to", "2001-01-01"))
        .contains("before the log began");
    assertThat(csv).doesNotExist();
    fleet.done("audit", "export", csv.toString(), "--format", "CSV");
    assertThat(csv).content().startsWith("index,at,entity").contains("\"Task|again\"");
  }

  private void checkArchive() throws Exception {
    String[] failed = {"audit", "at", "now", "tasks", "failed", "-o", "json"};
    JsonNode before = json(fleet.done(failed));

    assertThat(fleet.done("journal", "archive", "--before", "now")).contains("archived");

    assertThat(json(fleet.done(failed))).isEqualTo(before);
    assertThat(fleet.done("audit", "verify")).doesNotContain("left out");
    assertThat(fleet.done("describe", "task", "failed")).contains("failed", "archived in");
    assertThat(fleet.refused("task", "retry", "failed")).contains("is archived");
    checkArchivedTask(fleet);
  }

  private static void checkArchivedTask(Program in) throws Exception {
    assertThat(in.done((SUBMIT + "nothing --wait").split(" "))).contains("succeeded");
    assertThat(in.refused((SUBMIT + "other").split(" "))).contains("exists with another body");
    assertThat(in.done("events", "--id", "Task|again")).doesNotContain("task.submitted");
  }

  private void checkTampering() throws Exception {
    try (H2Log journal = new H2Log(fleet.data().resolve("journal"))) {
      journal.execute("DELETE FROM JOURNAL.EVENTS WHERE PERSISTENCE_ID LIKE 'KeyValue|%'");
    }
    assertThat(fleet.refused("audit", "verify")).contains("NOT INTACT: event 1 of KeyValue|");

    fleet.done("up", "--nodes", "2", "--detach");
    Awaitility.await()
        .atMost(Program.LIMIT)
        .untilAsserted(
            () -> assertThat(fleet.refused("audit", "checkpoints")).contains("does not extend"));
    assertThat(fleet.refused("doctor")).contains("does not extend");
    assertThat(json(fleet.refused("audit", "verify", "-o", "json")).at("/wrong/entity").asText())
        .startsWith("KeyValue|");
    fleet.done("down");
  }

  private String root() throws IOException {
    return KeyFiles.readPublic(fleet.data().resolve("root.pub")).id().hex();
  }

  /** The JSON of an output, after any lines of progress. */
  private static JsonNode json(String output) throws IOException {
    return Json.MAPPER.readTree(output.replaceAll("(?m)^\\d+ events read\\R", ""));
  }
}
