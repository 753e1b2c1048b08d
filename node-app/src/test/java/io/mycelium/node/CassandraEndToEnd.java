package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.SparePorts;
import io.mycelium.machine.journal.JournalMigration;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.cassandra.Cql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fleets on Cassandra: wrong input, a migration, and backups. */
@Tag("cassandra")
final class CassandraEndToEnd {
  private static final Path RELEASED_BACKUP =
      Program.HOME.resolve("compatibility/0.1.0/fleet.backup");

  private final CassandraServer cassandra = CassandraServer.shared();
  private final Path temp;
  private final Program fleet;

  CassandraEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  @Test
  void wrongInput_getsOneErrorAndChangesNothing() throws Exception {
    String address = cassandra.newAddress();
    assertThat(fleet.refused("up", "--journal", address))
        .contains("does not exist", "mycelium journal init " + address)
        .hasLineCount(1);
    assertThat(
            fleet.refused(
                "up", "--journal", "cassandra://127.0.0.1:%d/fleet".formatted(SparePorts.next())))
        .contains("no Cassandra answers", "connection refused")
        .hasLineCount(1);
    assertThat(fleet.refused("restore", RELEASED_BACKUP.toString(), "--journal", address))
        .contains("does not exist");
    assertThat(fleet.data()).doesNotExist();

    Path settings = Files.createDirectories(fleet.data()).resolve("mycelium.conf");
    Map<String, String> wrong =
        Map.of(
            "replication = 3", "needs 3 replicas",
            "datacenter = mars", "no data centre 'mars'",
            "tls.enable = true", "there is no setting",
            "password-file = none", "there is no file");
    for (Map.Entry<String, String> each : wrong.entrySet()) {
      Files.writeString(settings, "mycelium.journal.cassandra." + each.getKey());
      assertThat(fleet.refused("journal", "init", address))
          .contains(each.getValue())
          .hasLineCount(1);
    }
    Files.delete(settings);

    assertThat(fleet.done("journal", "init", address))
        .contains("is initialized, replication factor 1");
    assertThat(fleet.done("journal", "init", address)).contains("was initialized already");
    try (Cql cql = CassandraServer.cql(address)) {
      cql.rows("UPDATE mycelium.journal SET version = 2 WHERE id = 0 IF EXISTS");
      assertThat(fleet.refused("journal", "init", address))
          .contains("schema version 2, this program uses 1");
      cql.rows("DELETE FROM mycelium.journal WHERE id = 0 IF EXISTS");
      cql.rows("CREATE TABLE mycelium.orders (id int PRIMARY KEY)");
      assertThat(fleet.refused("journal", "init", address)).contains("is not empty", "orders");
    }
    assertThat(fleet.data()).isEmptyDirectory();
  }

  @Test
  void releasedFleet_migratesRunsAndIsRestoredToEitherStore() throws Exception {
    fleet.done("restore", RELEASED_BACKUP.toString());
    String address = cassandra.newJournal();
    assertThatThrownBy(
            () -> JournalMigration.run(fleet.data(), address, CassandraEndToEnd::interrupt))
        .hasMessage("interrupted");
    long archivedIndex = JournalContent.addEntities(fleet);
    JournalContent embedded = JournalContent.of(fleet);
    assertThat(fleet.refused("up", "--journal", address))
        .contains("journal migrate --to " + address);

    assertThat(fleet.done("journal", "migrate", "--to", address))
        .contains(
            "moved %d events of %d entities"
                .formatted(embedded.feed().size(), embedded.ids().size()));

    assertThat(JournalContent.of(fleet)).isEqualTo(embedded);
    assertThat(embedded.stubs()).hasSize(1);
    assertThat(embedded.open()).contains("Test|open");
    fleet.done("up", "--detach");
    assertThat(fleet.refused("journal", "migrate", "--to", address)).contains("mycelium down");
    assertThat(fleet.run("doctor").output())
        .contains(address, "fewer than 3 replicas")
        .doesNotContain("commitlog_sync");
    JournalContent running = JournalContent.of(fleet);
    assertThat(running.feed().get(embedded.feed().size()).ordering()).isGreaterThan(archivedIndex);
    Path live = temp.resolve("live.backup");
    fleet.done("backup", live.toString());
    assertThat(fleet.done("backup-schedule", "set", temp.toString())).contains("000001-");
    fleet.done("down");
    Path stopped = temp.resolve("stopped.backup");
    fleet.done("backup", stopped.toString());

    Program onH2 = new Program(temp, "h2");
    onH2.done("restore", live.toString());
    assertThat(JournalContent.of(onH2).feed()).startsWith(running.feed().toArray(StoredRow[]::new));
    Program onCassandra = new Program(temp, "cassandra");
    Program returned = new Program(temp, "returned");
    JournalContent newest = JournalContent.of(fleet);
    assertThat(returned.done("restore", live.toString(), "--journal", address))
        .contains("unchanged");
    assertThat(JournalContent.of(returned)).isEqualTo(newest);
    assertThat(onH2.refused("journal", "migrate", "--to", address))
        .contains("choose an empty keyspace", "restore FILE --journal " + address);
    assertThat(fleet.refused("restore", live.toString(), "--journal", address, "--journal-only"))
        .contains("choose an empty keyspace");
    assertThat(onCassandra.refused("up", "--journal", address))
        .contains("holds the journal of fleet");
    String other = cassandra.newJournal();
    assertThat(fleet.refused("up", "--journal", other))
        .contains("does not hold this fleet's journal");
    onCassandra.done("restore", stopped.toString(), "--journal", other);
    assertThat(JournalContent.of(onCassandra)).isEqualTo(JournalContent.of(fleet));
  }

  @Test
  void restore_whoseSettingsNameAMissingFile_keepsTheFleetForAMigration() throws Exception {
    Program original = new Program(temp, "original");
    original.done("restore", RELEASED_BACKUP.toString());
    Files.writeString(
        original.data().resolve("mycelium.conf"), "mycelium.journal.cassandra.password-file = pw");
    String backup = temp.resolve("backup").toString();
    original.done("backup", backup);
    String address = cassandra.newJournal();

    assertThat(fleet.refused("restore", backup, "--journal", address))
        .contains(fleet.data().resolve("pw").toString(), "journal migrate --to " + address);

    Files.writeString(fleet.data().resolve("pw"), "unused");
    assertThat(fleet.done("journal", "migrate", "--to", address)).contains("verified");
  }

  private static void interrupt(String progress) {
    if (progress.startsWith("copied")) {
      throw new CancellationException("interrupted");
    }
  }
}
