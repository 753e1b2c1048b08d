package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.schedule.CronLine;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SavedFilesTest {
  private static final InstantSource CLOCK = InstantSource.system();

  private final Path temp;
  private final FleetDirectory fleet;

  SavedFilesTest(@TempDir Path temp) {
    this.temp = temp;
    fleet = FleetDirectory.openOrFound(temp.resolve("fleet"), CLOCK, new SecureRandom());
    fleet.admit("node-1", CLOCK, new SecureRandom());
  }

  private void backUp(String name) {
    var _ =
        FleetBackup.write(
            fleet, to -> PrivateFiles.write(to, "a journal"), temp.resolve(name), true, _ -> {});
  }

  private Path write(String name, String text) throws IOException {
    Path file = fleet.root().resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private boolean isDue() {
    return BackupHealth.of(fleet, Instant.EPOCH).orElseThrow().due();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nodes/node-1/secrets.keys",
        "nodes/node-1/node.key",
        "nodes/node-1/groups/edge.key",
        "authority/authority.key",
        "root.key",
        "publishing.key"
      })
  void newKey_makesABackupDue_untilOneHasIt(String key) throws IOException {
    try (BackupSchedule schedule = BackupSchedule.open(fleet)) {
      schedule.set(BackupPlan.of(fleet, temp, CronLine.parse("@daily", "UTC"), 1, false), false);
    }
    backUp("first");
    assertThat(isDue()).isFalse();

    Files.setLastModifiedTime(write(key, "a new key"), FileTime.fromMillis(0));
    assertThat(isDue()).isTrue();

    backUp("second");
    assertThat(isDue()).isFalse();
  }

  @Test
  void backupOfAnOlderVersion_lacksTheKeysThatWereWrittenLater() throws IOException {
    Path key = write("publishing.key", "a key");
    assertThat(SavedFiles.unsavedKeys(fleet)).as("a new fleet").isEmpty();
    Instant time = CLOCK.instant().plusSeconds(60);
    PrivateFiles.write(fleet.root().resolve(LastBackup.FILE), time.toString());
    Files.setLastModifiedTime(key, FileTime.from(time.plusSeconds(60)));

    assertThat(SavedFiles.unsavedKeys(fleet)).containsExactly("publishing.key");
  }

  @Test
  void sealedFile_countsOnlyWithTheContentThatTheBackupHas() throws IOException {
    Digest whole = Digest.of("events".getBytes(StandardCharsets.UTF_8));
    write("archive/sealed-1.export", "damaged");
    backUp("first");
    write("archive/sealed-1.export", "events");
    assertThat(SavedFiles.of(fleet.root())).rejects(whole);

    backUp("second");
    assertThat(SavedFiles.of(fleet.root())).accepts(whole);
  }

  @Test
  void backupOnTheFleetsDisk_isWarnedOf_ifTheJournalWouldOutliveIt() throws IOException {
    Files.createDirectories(fleet.journal());
    assertThat(SealedFileDisk.warning(fleet, temp)).isEmpty();

    new CassandraSettings(
            CassandraAddress.parse("cassandra://127.0.0.1/fleet"), "", 0, "", "", false, "")
        .write(FleetStore.connectionFile(fleet));
    assertThat(SealedFileDisk.warning(fleet, temp).orElseThrow()).contains("sealed events");
  }
}
