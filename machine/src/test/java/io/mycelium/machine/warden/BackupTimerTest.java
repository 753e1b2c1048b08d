package io.mycelium.machine.warden;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.schedule.CronLine;
import io.mycelium.machine.backup.BackupPlan;
import io.mycelium.machine.backup.BackupRuns;
import io.mycelium.machine.backup.BackupSchedule;
import io.mycelium.machine.identity.FleetDirectory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupTimerTest {
  private final Path root;
  private Instant now = Instant.parse("2027-01-04T23:00:00Z");

  BackupTimerTest(@TempDir Path temp) {
    root = temp.resolve("fleet");
    FleetDirectory fleet = FleetDirectory.openOrFound(root, () -> now, new SecureRandom());
    fleet.admit("node-1", () -> now, new SecureRandom());
    try (BackupSchedule schedule = BackupSchedule.open(fleet)) {
      schedule.set(BackupPlan.of(fleet, temp, CronLine.parse("@daily", "UTC"), 1, false), false);
    }
  }

  /** Whether a backup starts so many minutes later; waits for its end. */
  private boolean startsAfter(BackupTimer timer, long minutes) {
    now = now.plus(Duration.ofMinutes(minutes));
    boolean started = timer.tick();
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(2))
        .until(() -> !started || !timer.tick());
    return started;
  }

  @Test
  void backup_thatDies_isRecorded_andRepeatedAfterGrowingPausesOrAtItsNextTime() {
    try (BackupTimer timer = new BackupTimer(root, () -> now, List.of("sh", "-c", "exit 137"))) {
      assertThat(startsAfter(timer, 9)).as("no node is ready").isFalse();
      assertThat(startsAfter(timer, 1)).isTrue();
      assertThat(BackupRuns.read(root).orElseThrow().failure()).contains("code 137");

      assertThat(Stream.of(4, 1, 9, 1, 20, 14, 1).map(minutes -> startsAfter(timer, minutes)))
          .containsExactly(false, true, false, true, true, false, true);
    }
  }

  @Test
  void backup_thatIsTakenButIncomplete_isNoFailure(@TempDir Path after) {
    BackupRuns runs = BackupRuns.read(root).orElseThrow();
    new BackupRuns(runs.owner(), now.toEpochMilli(), "", "a file").write(after);
    List<String> command =
        List.of("sh", "-c", "cp \"$0\"/* \"$1\"; exit 1", after.toString(), root.toString());
    try (BackupTimer timer = new BackupTimer(root, () -> now, command)) {
      assertThat(startsAfter(timer, 10)).isTrue();
    }
    assertThat(BackupRuns.read(root).orElseThrow())
        .extracting(BackupRuns::failure, BackupRuns::lacks)
        .containsExactly("", "a file");
  }

  @Test
  void backup_doesNotStartBesideAnother() {
    try (BackupTimer timer = new BackupTimer(root, () -> now, List.of("true"));
        BackupSchedule _ = BackupSchedule.open(FleetDirectory.open(root).orElseThrow())) {
      assertThat(startsAfter(timer, 10)).isFalse();
    }
  }
}
