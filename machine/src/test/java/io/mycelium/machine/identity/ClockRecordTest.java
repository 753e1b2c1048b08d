package io.mycelium.machine.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClockRecordTest {
  private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");
  private static final Instant AHEAD = NOW.plus(Duration.ofDays(200));

  @TempDir private Path root;

  private Instant settled(Instant now) {
    return ClockRecord.settled(root, InstantSource.fixed(now)).instant();
  }

  @Test
  void stepAhead_isLeftOut_evenBeforeTheWardenHasSeenIt() {
    ClockRecord.note(root, NOW);
    assertThat(settled(NOW.plusSeconds(7_200))).isEqualTo(NOW.plusSeconds(7_200));
    assertThat(settled(AHEAD)).isEqualTo(NOW);

    ClockRecord.note(root, AHEAD);
    ClockRecord.note(root, AHEAD.plusSeconds(3_600));
    assertThat(settled(AHEAD.plusSeconds(7_200))).isEqualTo(NOW.plusSeconds(7_200));
  }

  /** Lets the fleet run for some days, and returns the last reading. */
  private Instant run(Instant from, int days) {
    for (int day = 0; day <= days; day++) {
      ClockRecord.note(root, from.plus(Duration.ofDays(day)));
    }
    return from.plus(Duration.ofDays(days));
  }

  private Instant ago(Instant now, int days) {
    return ClockRecord.settled(root, InstantSource.fixed(now)).ago(Duration.ofDays(days));
  }

  @Test
  void clock_thatStaysAhead_agesNothingFasterThanTheRightOne() {
    ClockRecord.note(root, NOW);
    Instant shown = run(AHEAD, 3);
    Instant right = NOW.plus(Duration.ofDays(3));

    assertThat(settled(shown)).isEqualTo(right);
    assertThat(ago(shown, 14)).isEqualTo(right.minus(Duration.ofDays(14)));
    assertThat(ago(run(right, 2), 1)).isEqualTo(right.plus(Duration.ofDays(1)));
  }

  @Test
  void fleet_thatWasOffForMonths_cleansUpOnceItHasRunForTheRetention() {
    ClockRecord.note(root, NOW);

    assertThat(ago(run(AHEAD, 1), 2)).isBefore(NOW);
    assertThat(ago(run(AHEAD.plus(Duration.ofDays(1)), 2), 2))
        .isEqualTo(AHEAD.plus(Duration.ofDays(1)));
  }

  @Test
  void fleet_thatRunsBrieflyEachWeek_cleansUpAfter64Stops() {
    long weekMs = Duration.ofDays(7).toMillis();
    ClockRecord record = new ClockRecord(0, 0, List.of());
    for (int week = 1; week <= 200; week++) {
      record = record.after(week * weekMs);
      assertThat(record.settledMs()).isEqualTo(Math.max(0, week - 64) * weekMs);
    }

    assertThat(record.agoMs(Duration.ofDays(14))).isEqualTo((200 - 64 - 2) * weekMs);
    assertThat(record.steps()).hasSize(64);
  }

  @Test
  void stepBack_isUnrecorded_untilTheWardenHasSeenIt() {
    ClockRecord.note(root, AHEAD);
    var clock = ClockRecord.settled(root, InstantSource.fixed(NOW));
    assertThat(clock.hasUnrecordedStepBack()).isTrue();

    ClockRecord.note(root, NOW);
    assertThat(clock.hasUnrecordedStepBack()).isFalse();
    assertThat(ago(AHEAD, 1)).isBefore(NOW);
  }

  @Test
  void rightTime_afterAWrongOneOnEitherSide_isEnough() {
    ClockRecord.note(root, NOW);
    ClockRecord.note(root, AHEAD);
    ClockRecord.requirePlausible(root, NOW);
    assertThat(settled(NOW)).isEqualTo(NOW);

    ClockRecord.note(root, Instant.EPOCH);
    ClockRecord.requirePlausible(root, NOW);
  }

  @Test
  void start_yearsAheadOrIn1970_isRefused_andTheRemedyWorks() throws IOException {
    Instant late = NOW.plus(ClockRecord.MAX_STEP).plusSeconds(1);
    ClockRecord.note(root, NOW);

    ClockRecord.requirePlausible(root, NOW.plus(ClockRecord.MAX_STEP));
    assertThatThrownBy(() -> ClockRecord.requirePlausible(root, Instant.EPOCH))
        .hasMessageContainingAll("1970-01-01", "set the clock");
    assertThatThrownBy(() -> ClockRecord.requirePlausible(root, late))
        .hasMessageContainingAll(
            "365 days", NOW.toString(), "delete " + root.resolve("clock.json"));
    Files.delete(root.resolve("clock.json"));
    ClockRecord.requirePlausible(root, late);
  }

  @Test
  void damagedFile_stopsNothing() throws IOException {
    Files.writeString(root.resolve("clock.json"), "{");

    ClockRecord.requirePlausible(root, NOW);
    ClockRecord.note(root, NOW);
    assertThat(settled(AHEAD)).isEqualTo(NOW);
  }

  @Test
  void stepAhead_withoutARecord_isDoubtedByTheLastStartOfANode() throws IOException {
    Path lock = Files.createDirectories(root.resolve("nodes/node-1")).resolve("lock");
    Files.setLastModifiedTime(Files.createFile(lock), FileTime.from(NOW));

    ClockRecord.note(root, AHEAD);
    assertThat(settled(AHEAD)).isEqualTo(NOW);
  }

  @Test
  void firstStart_yearsAfterTheBackup_isAllowed_butDoubted() {
    Instant late = NOW.plus(Duration.ofDays(900));
    ClockRecord.noteIfRestored(root, NOW, late);
    ClockRecord.note(root, late);

    ClockRecord.requirePlausible(root, late);
    assertThat(settled(late)).isEqualTo(NOW);
    ClockRecord.noteIfRestored(root, Instant.EPOCH, late);
    assertThat(settled(late)).isEqualTo(NOW);
  }
}
