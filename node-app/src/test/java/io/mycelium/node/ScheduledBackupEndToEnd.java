package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.proof.CheckpointSigner;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.LogSealer;
import io.mycelium.audit.proof.SealEvent;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.cli.audit.LocalLog;
import io.mycelium.machine.backup.BackupFolder;
import io.mycelium.machine.backup.BackupPlan;
import io.mycelium.machine.backup.BackupRuns;
import io.mycelium.machine.backup.BackupSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fleet takes its backups by itself, and one of them brings back its work with its files. */
@Tag("years")
final class ScheduledBackupEndToEnd {
  private final Path temp;
  private final Program fleet;
  private final Program restored;

  ScheduledBackupEndToEnd(@TempDir Path temp) {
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

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }

  private void addWork() throws Exception {
    Path component = Files.createDirectory(temp.resolve("upper"));
    Files.writeString(
        component.resolve("component.yaml"),
        """
        component: upper
        operations:
          main:
            command: [bash, -c, 'tr a-z A-Z <"$MYCELIUM_INPUTS/book.txt" | tee "$MYCELIUM_OUTPUTS/upper.txt" >&2']
        """);
    String book = Files.writeString(temp.resolve("book.txt"), "words").toString();
    fleet.done("publish", component.toString());
    fleet.done("run", "upper", "main", "--id", "first", "--file", book);
    String nightly = Files.writeString(temp.resolve("book.txt"), "at night").toString();
    fleet.done(
        "schedule",
        "add",
        "nightly",
        "--cron",
        "@yearly",
        "--component",
        "upper",
        "--operation",
        "main",
        "--file",
        nightly);
  }

  @Test
  void fleet_whoseFolderWasAway_catchesUp_andIsRestoredWithItsFiles() throws Exception {
    Path disk = Files.createDirectory(temp.resolve("disk"));
    fleet.done("up", "--nodes", "1", "--detach");
    assertThat(
            fleet.done(
                "backup-schedule", "set", disk.toString(), "--cron", "@yearly", "--keep", "1"))
        .contains("000001-", "on the disk of the fleet directory");
    addWork();
    // The first publication has made a key.
    await(() -> assertThat(fleet.done("backup-schedule", "show")).contains("000002-"));
    await(() -> assertThat(BackupSchedule.isRunning(fleet.data())).isFalse());

    Path place = BackupPlan.read(fleet.data()).orElseThrow().place();

    Path away = Files.move(place, temp.resolve("away"));
    assertThat(fleet.refused("backup-schedule", "run")).contains("mount their disk");
    await(() -> assertThat(fleet.done("get", "problems")).contains("backup-failing"));
    Files.move(away, place);
    // As if the machine had been off since a backup long ago.
    BackupRuns runs = BackupRuns.read(fleet.data()).orElseThrow();
    new BackupRuns(runs.owner(), 1, runs.failure(), "").write(fleet.data());
    await(
        () ->
            assertThat(fleet.done("backup-schedule", "show"))
                .contains("000003-")
                .doesNotContain("000002-"));
    await(() -> assertThat(fleet.done("get", "problems")).doesNotContain("backup-"));

    String backup = new BackupFolder(place, "").backups().getFirst().toString();
    assertThat(restored.done("restore", "--check", backup))
        .contains("would restore", "copies of stored files", "events are intact");
    assertThat(restored.data()).doesNotExist();
    fleet.done("down");
    assertThat(restored.done("restore", backup)).contains("is paused");
    restored.done("journal", "end-hold");
    restored.done("up", "--detach");

    Path outputs = temp.resolve("outputs");
    restored.done("task", "output", "first", "--output-dir", outputs.toString());
    assertThat(outputs.resolve("upper.txt")).hasContent("WORDS");
    assertThat(restored.done("task", "logs", "first")).contains("WORDS");
    restored.done("schedule", "trigger", "nightly");
    await(
        () ->
            assertThat(restored.run("logs", "--component", "upper").output()).contains("AT NIGHT"));
    await(() -> assertThat(restored.done("get", "problems")).contains("backup-failing", "paused"));
    assertThat(restored.done("backup-schedule", "set", disk.toString(), "--take-over"))
        .contains("000004-", "keeps 1 backups")
        .doesNotContain("logs of tasks");
    assertThat(restored.done("backup-schedule", "set", disk.toString(), "--no-files"))
        .contains("left out: the inputs, outputs and logs of tasks");
  }

  private void checkArchivesAreVerifiedAndKept() throws Exception {
    fleet.done("journal", "archive", "--before", InstantSource.system().instant().toString());
    Path disk = Files.createDirectory(temp.resolve("disk"));
    fleet.done("backup-schedule", "set", disk.toString(), "--keep", "1");
    Files.move(fleet.data().resolve("archive"), temp.resolve("moved"));
    fleet.done("backup-schedule", "run");
    Path place = BackupPlan.read(fleet.data()).orElseThrow().place();
    String kept = new BackupFolder(place, "").backups().getFirst().toString();
    assertThat(fleet.done("restore", "--check", kept)).contains("intact").doesNotContain("lacks");

    String single = temp.resolve("single.backup").toString();
    assertThat(fleet.refused("backup", single)).contains("put this archive back", "is incomplete");
    assertThat(fleet.refused("restore", "--check", single)).contains("lacks 1 archives");
    assertThat(fleet.done("restore", "--check", single, "--allow-missing"))
        .contains("it lacks 1 archives");
    Files.move(temp.resolve("moved"), fleet.data().resolve("archive"));
  }

  private Path sealAll() throws IOException {
    Path archives = Files.createDirectories(fleet.data().resolve("archive"));
    LogSealer.Keeper keeper =
        new LogSealer.Keeper() {
          @Override
          public Path draft() {
            return temp.resolve("draft");
          }

          @Override
          public void keep(Path draft, SealEvent.Seal seal) throws IOException {
            Files.move(draft, archives.resolve(seal.name()));
          }
        };
    return LocalLog.with(
        fleet.data(),
        (log, events) -> {
          Path node = fleet.data().resolve("nodes/node-1");
          try (SealedJournal all = log.withSealed(Instant.MAX)) {
            new CheckpointSigner(all, log::trust, node, log.key(), log.clock()).sign();
          }
          new LogSealer(log, events, LogSealer.FILE_BYTES)
              .sealBefore(log.clock().instant(), keeper, _ -> {});
          return archives.resolve(log.seals().current().seals().getFirst().name());
        });
  }

  @Test
  void check_ofABackupWithoutItsSealedFile_isRefused() throws Exception {
    fleet.done("restore", Program.HOME.resolve("compatibility/0.2.0/fleet.backup").toString());
    Path sealed = sealAll();
    String whole = temp.resolve("whole.backup").toString();
    fleet.done("backup", whole);
    Files.delete(sealed);
    String lacking = temp.resolve("lacking.backup").toString();
    assertThat(fleet.refused("backup", lacking)).contains("1 sealed files", "is incomplete");

    assertThat(fleet.done("restore", "--check", whole)).contains("intact").doesNotContain("lacks");
    assertThat(fleet.refused("restore", "--check", lacking))
        .contains(String.valueOf(sealed.getFileName()), "--allow-missing");

    assertThat(fleet.done("audit", "verify", "--allow-missing")).contains("NOT THE WHOLE LOG");
    Files.writeString(
        fleet.data().resolve("mycelium.conf"),
        "mycelium.problems.ignore = \"sealed-file-lost:%s\"".formatted(sealed.getFileName()));
    String later = temp.resolve("later.backup").toString();
    fleet.done("backup", later);
    assertThat(fleet.done("restore", "--check", later)).contains("given up", "not whole");
  }

  @Test
  void check_ofAChangedEventLog_isRefused_andOfReleasedBackupsPasses() throws Exception {
    for (String release : List.of("0.1.0", "0.1.0-90934f81", "0.2.0")) {
      Path sample = Program.HOME.resolve("compatibility/" + release + "/fleet.backup");
      assertThat(fleet.doneAlone("restore", "--check", sample.toString())).contains("are intact");
    }
    fleet.done("restore", Program.HOME.resolve("compatibility/0.2.0/fleet.backup").toString());
    checkArchivesAreVerifiedAndKept();
    try (H2Log journal = new H2Log(fleet.data().resolve("journal"))) {
      journal.execute("DELETE FROM JOURNAL.EVENTS WHERE SEQUENCE_NR = 2");
    }
    Path changed = temp.resolve("changed.backup");
    fleet.done("backup", changed.toString());
    Path work = Files.createDirectory(temp.resolve("work"));

    assertThat(
            fleet.refused("restore", "--check", changed.toString(), "--work-dir", work.toString()))
        .contains("not intact");
    assertThat(work).isEmptyDirectory();
    assertThat(fleet.refused("backup-schedule", "set", work.toString()))
        .contains("unverified.backup", "not intact");
  }
}
