package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackupRunsTest {
  private static final Instant NOW = Instant.parse("2027-01-04T02:30:00Z");

  @Test
  void due_afterMissedTimesOrAClockThatWasSetBack() {
    BackupPlan plan = new BackupPlan("disk", "name", "0 0 * * *", "UTC", 1, false);
    BackupRuns runs = BackupRuns.first(Path.of("fleet")).succeeded(NOW, List.of());

    assertThat(Stream.of(-1, 0, 21, 22, 2_000))
        .map(hours -> runs.isDue(plan, NOW.plus(Duration.ofHours(hours))))
        .containsExactly(true, false, false, true, true);
  }
}
