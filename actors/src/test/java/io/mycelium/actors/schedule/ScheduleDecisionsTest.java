package io.mycelium.actors.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.job.Jobs;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.schedule.ScheduleRule.Missed;
import io.mycelium.actors.schedule.ScheduleRule.Overlap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ScheduleDecisionsTest {
  private static final ScheduleName NAME = new ScheduleName("hourly");
  private static final Launch DONE = new Launch(Launch.Status.SUCCEEDED, "");

  private final List<String> due = new ArrayList<>();
  private ScheduleState state = ScheduleState.EMPTY;
  private Instant restored = Instant.EPOCH;

  private static Instant minute(long minute) {
    return Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofMinutes(minute));
  }

  private static List<String> runs(long... hours) {
    return LongStream.of(hours).mapToObj(hour -> NAME.run(minute(60 * hour))).toList();
  }

  private void add(Overlap overlap, Missed missed) {
    apply(
        ScheduleDecisions.set(
            state,
            new ScheduleRule("@hourly", "UTC", overlap, missed, Jobs.plan(1, 1)),
            Jobs.ADA,
            minute(0)));
  }

  private void apply(List<ScheduleEvent> events) {
    for (ScheduleEvent event : events) {
      state = state.after(event);
      if (event instanceof ScheduleEvent.RunDue run) {
        due.add(run.run());
      }
    }
  }

  private void at(Launch status, long... minutes) {
    for (long now : minutes) {
      List<ScheduleEvent> events;
      do {
        events =
            ScheduleDecisions.step(
                NAME,
                state,
                state.active().stream().collect(Collectors.toMap(run -> run, _ -> status)),
                minute(now),
                restored);
        apply(events);
      } while (!events.isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({"SKIP,1,1", "QUEUE,100,1", "ALLOW,100,100"})
  void overlap_decidesWhatIsOpenAndActive(Overlap overlap, int open, int active) {
    add(overlap, Missed.SKIP);
    at(Launch.OPEN, LongStream.rangeClosed(1, 102).map(hour -> 60 * hour).toArray());

    assertThat(state.runs().open()).hasSize(open);
    assertThat(state.active()).hasSize(active);
    assertThat(state.runs().past().getLast().outcome()).isEqualTo("skipped");
  }

  @ParameterizedTest
  @EnumSource(Missed.class)
  void outage_isCaughtUpOnceOrNever_butAFailoverLosesNothing(Missed missed) {
    add(Overlap.SKIP, missed);
    at(DONE, 59, 61, 330, 360);

    assertThat(due).isEqualTo(missed == Missed.ONCE ? runs(1, 5, 6) : runs(1, 6));
  }

  @Test
  void run_thatDoesNotAnswer_doesNotSkipTheNext() {
    add(Overlap.SKIP, Missed.SKIP);
    at(Launch.delayed("no answer"), 60, 120);
    at(DONE, 121);

    assertThat(due).isEqualTo(runs(1, 2));
  }

  @Test
  void clock_thatStepsBothWays_neitherRepeatsNorSilences() {
    add(Overlap.SKIP, Missed.SKIP);
    at(DONE, 60, 59, 60, 600_030, 70, 120, 180);

    assertThat(due).isEqualTo(runs(1, 2, 3));
  }

  @Test
  void clock_thatWasBehind_inventsNoRun_andLosesNoCatchUp() {
    add(Overlap.SKIP, Missed.ONCE);
    at(DONE, -6_030, 30, 60, -6_030, 150);

    assertThat(due).isEqualTo(runs(1, 2));
  }

  @Test
  void pause_isNotCaughtUp_andARepeatedTriggerAddsOneRun() {
    add(Overlap.SKIP, Missed.ONCE);
    apply(ScheduleDecisions.pause(state, true, minute(1)));
    apply(ScheduleDecisions.trigger(NAME, state, "a"));
    apply(ScheduleDecisions.trigger(NAME, state, "a"));
    assertThat(state.runs().open()).containsExactly("hourly.manual-1");
    at(DONE, 60, 120);
    apply(ScheduleDecisions.pause(state, false, minute(130)));
    at(DONE, 130, 180);

    assertThat(due).isEqualTo(runs(3));
  }

  @Test
  void restore_skipsTheTimesBeforeIt_butNotThoseOfALaterOutage() {
    add(Overlap.SKIP, Missed.ONCE);
    restored = minute(121);
    at(DONE, 121);
    assertThat(state.runs().past())
        .singleElement()
        .asString()
        .contains("skipped", "restore", "schedule trigger hourly");
    at(DONE, 270);
    restored = minute(600_000);
    at(DONE, 300);
    assertThat(due).isEqualTo(runs(4, 5));
  }
}
