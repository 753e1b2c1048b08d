package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cli.journal.AcceptRestoreCommand;
import io.mycelium.machine.backup.BackupFolder;
import io.mycelium.machine.backup.BackupPlan;
import io.mycelium.machine.backup.FleetRestore;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.journal.JournalStart;
import io.mycelium.machine.journal.ServedJournal;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A released fleet moves through all stores, and is backed up and restored on PostgreSQL. */
final class PostgresEndToEnd {
  private static final Path RELEASED_BACKUP =
      Program.HOME.resolve("compatibility/0.1.0/fleet.backup");

  private final PostgresServer postgres = PostgresServer.shared();
  private final Path temp;
  private final Program fleet;

  PostgresEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  private String migrate(String address) {
    return JournalMigration.run(fleet.data(), address, _ -> {});
  }

  private void interruptedMigration(String address) {
    Consumer<String> interrupt =
        progress -> {
          if (progress.startsWith("copied")) {
            // As in a crash, nothing is cleaned up.
            throw new LinkageError("interrupted");
          }
        };
    assertThatThrownBy(() -> JournalMigration.run(fleet.data(), address, interrupt))
        .hasMessage("interrupted");
  }

  @Test
  @Tag("postgresql")
  void journal_movedThroughAllStores_isTheSame_andLeavesNoWayBackToAnOldCopy() throws Exception {
    var _ = FleetRestore.into(RELEASED_BACKUP, fleet.data(), _ -> {});
    String first = postgres.newAddress();
    interruptedMigration(first);
    long archivedIndex = JournalContent.addEntities(fleet);
    JournalContent content = JournalContent.of(fleet);
    String cassandra = CassandraServer.shared().newJournal();

    assertThat(migrate(first))
        .contains("moved %d events".formatted(content.feed().size()))
        .doesNotContain(":fleet@");
    assertThat(JournalContent.of(fleet)).isEqualTo(content);
    interruptedMigration(cassandra);
    assertThatThrownBy(() -> JournalStart.prepare(fleet.data(), null, () -> {}))
        .hasMessageContaining("is moving the journal");
    assertThat(migrate(first)).contains("already");
    JournalStart.prepare(fleet.data(), null, () -> {});

    for (String next :
        List.of(cassandra, postgres.newAddress(), "embedded", postgres.newAddress())) {
      assertThat(migrate(next)).as(next).contains("verified");
      assertThat(JournalContent.of(fleet)).as(next).isEqualTo(content);
    }

    assertThat(fleet.refused("up", "--journal", first)).contains("was moved", "--to " + cassandra);
    assertThatThrownBy(() -> migrate(first)).hasMessageContaining("choose an empty schema");
    try (RemoteStore store =
        JournalSetup.open(fleet.data(), JournalSetup.current(fleet.data()).orElseThrow())) {
      assertThat(store.head()).isEqualTo(archivedIndex);
    }

    // A member that has missed the moves still names the first store.
    Path connection = FleetStore.connectionFile(FleetDirectory.open(fleet.data()).orElseThrow());
    JournalLocation last = JournalSetup.current(fleet.data()).orElseThrow();
    JournalLocation left = PostgresServer.settings(first);
    left.write(connection);
    assertThatThrownBy(
            () ->
                ServedJournal.backupStopped(
                    FleetDirectory.open(fleet.data()).orElseThrow(), temp.resolve("old"), _ -> {}))
        .hasMessageContaining("was moved");
    assertThatThrownBy(() -> migrate(postgres.newAddress())).hasMessageContaining("was moved");
    assertThat(JournalMigration.run(fleet.data(), last, _ -> {})).contains("now uses");

    assertThat(AcceptRestoreCommand.accept(fleet.data(), first, true)).contains("accepts");
    JournalStart.prepare(fleet.data(), null, () -> {});
    assertThat(JournalSetup.current(fleet.data())).contains(left);
  }

  @Test
  @Tag("postgresql-fleets")
  void fleet_runsAndIsRestoredToEitherStore() throws Exception {
    String address = postgres.newAddress();
    assertThat(fleet.done("restore", RELEASED_BACKUP.toString(), "--journal", address))
        .doesNotContain(":fleet@");
    fleet.done("up", "--detach");
    assertThat(fleet.run("doctor").output())
        .contains("synchronous_standby_names is empty")
        .doesNotContain("fsync");
    awaitOutput("journal-unsafe:durability", "get", "problems", "-o", "json");
    JournalContent running = JournalContent.of(fleet);
    Path live = temp.resolve("live.backup");
    fleet.done("backup", live.toString());
    assertThat(fleet.done("restore", "--check", live.toString())).contains("would restore");
    assertThat(fleet.done("audit", "verify")).contains("intact");
    fleet.done("down");
    // A password that is meant for another database does not replace the one that works.
    String wrong = address.replace(":fleet@", ":other@");
    assertThat(JournalSetup.settings(fleet.data(), wrong).password()).isEqualTo("fleet");

    Program onH2 = new Program(temp, "h2");
    onH2.done("restore", live.toString());
    assertThat(JournalContent.of(onH2).feed()).startsWith(running.feed().toArray(StoredRow[]::new));
    Program returned = new Program(temp, "returned");
    assertThat(returned.done("restore", live.toString(), "--journal", address))
        .contains("unchanged");
    assertThat(JournalContent.of(returned)).isEqualTo(JournalContent.of(fleet));

    String other = postgres.newJournal();
    assertThat(fleet.refused("up", "--journal", other))
        .contains("does not hold this fleet's journal");
    fleet.done("restore", live.toString(), "--journal", other, "--journal-only");
    fleet.done("up", "--detach");
    assertThat(fleet.done("audit", "verify")).contains("intact");
  }

  @Test
  @Tag("postgresql-fleets")
  void databaseAndNewestBackup_bringBackSecretsAndSealedEvents() throws Exception {
    String address = postgres.newJournal();
    fleet.done("up", "--nodes", "1", "--journal", address, "--detach");
    String early = temp.resolve("early.backup").toString();
    fleet.done("backup", early);
    Path app = Files.createDirectory(temp.resolve("app"));
    Files.writeString(
        app.resolve("component.yaml"),
        "{component: app, operations: {main: {command: [sh, -c, 'tr a-z A-Z <$MYCELIUM_SECRETS/word']}}}");
    fleet.done("publish", app.toString());
    Path word = Files.writeString(temp.resolve("word"), "swordfish");
    fleet.done("secret", "set", "app", "word", "--file", word.toString());
    awaitOutput("secrets.keys", "get", "problems");
    assertThat(fleet.refused("restore", "--check", early, "--journal", address))
        .contains("secret app/word", "1 releases (app@", "publishing.key");

    fleet.done("backup-schedule", "set", temp.toString(), "--cron", "@yearly");
    fleet.done("keys", "replace", "secrets");
    awaitOutput("000002-", "backup-schedule", "show");
    assertThat(fleet.done("config", "set", "journal.retention", "10s")).contains("runs again");
    awaitOutput("is on one machine only", "get", "problems");
    assertThat(fleet.done("get", "problems")).doesNotContain("backup-incomplete");
    Path place = BackupPlan.read(fleet.data()).orElseThrow().place();
    fleet.done("down");
    Files.move(fleet.data(), temp.resolve("lost"));

    String newest = new BackupFolder(place, "").backups().getFirst().toString();
    assertThat(fleet.done("restore", newest, "--journal", address))
        .contains("writes them again")
        .doesNotContain("app/word", "app@");
    fleet.done("up", "--detach");
    assertThat(fleet.done("run", "app", "main")).contains("SWORDFISH");
    awaitOutput("intact: ", "audit", "verify");
    assertThat(fleet.done("backup-schedule", "set", temp.toString(), "--take-over"))
        .contains("sealed events leave the journal");
    awaitOutput("journal.freed", "events", "--id", "Seal");
  }

  private void awaitOutput(String text, String... command) {
    Awaitility.await()
        .atMost(Program.LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(fleet.run(command).output()).contains(text));
  }
}
