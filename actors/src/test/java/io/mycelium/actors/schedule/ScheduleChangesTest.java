package io.mycelium.actors.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Jobs;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleRule.Missed;
import io.mycelium.actors.schedule.ScheduleRule.Overlap;
import io.mycelium.actors.schedule.ScheduleRuns.Past;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** New rules, manual runs, and the record that a schedule keeps of its runs. */
final class ScheduleChangesTest {
  private static final ScheduleName NAME = new ScheduleName("report");
  private static final ScheduleRule HOURLY = rule("@hourly", "UTC", Jobs.plan(1, 1));

  private ScheduleState state =
      ScheduleState.EMPTY.after(new ScheduleEvent.RuleSet(HOURLY, Jobs.ADA, minute(0)));

  private static ScheduleRule rule(String cron, String zone, JobPlan plan) {
    return new ScheduleRule(cron, zone, Overlap.ALLOW, Missed.ONCE, plan);
  }

  private static Instant minute(long minute) {
    return Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofMinutes(minute));
  }

  private List<ScheduleEvent> apply(List<ScheduleEvent> events) {
    events.forEach(event -> state = state.after(event));
    return events;
  }

  private List<ScheduleEvent> set(ScheduleRule rule, Submitter by, long minute) {
    return apply(ScheduleDecisions.set(state, rule, by, minute(minute)));
  }

  private List<ScheduleEvent> step(long minute, Map<String, Launch> seen) {
    return apply(ScheduleDecisions.step(NAME, state, seen, minute(minute), Instant.EPOCH));
  }

  private void trigger(String trace) {
    apply(ScheduleDecisions.trigger(NAME, state, trace));
  }

  @Test
  void rule_setAgain_isStoredOnlyForAnotherOwnerOrRole() {
    assertThat(set(HOURLY, new Submitter("ada", "OPERATOR", "again"), 1)).isEmpty();

    for (Submitter by :
        List.of(new Submitter("ada", "ADMIN", "a"), new Submitter("bob", "ADMIN", "b"))) {
      set(HOURLY, by, 1);
      assertThat(state.owner()).isEqualTo(by);
    }
  }

  @Test
  void rule_withTheSameTimes_takesOverTheRunThatIsBecomingDue() {
    ScheduleRule larger = rule("@hourly", "UTC", Jobs.plan(2, 1));
    set(larger, Jobs.ADA, 61);
    step(61, Map.of());

    assertThat(state.rule()).isEqualTo(larger);
    assertThat(state.runs().open()).containsExactly(NAME.run(minute(60)));
  }

  @Test
  void rule_withAnotherLineOrZone_catchesUpOnNothing() {
    set(rule("30 * * * *", "UTC", HOURLY.plan()), Jobs.ADA, 45);
    assertThat(step(45, Map.of())).isEmpty();

    set(rule("30 * * * *", "Asia/Kolkata", HOURLY.plan()), Jobs.ADA, 70);
    assertThat(step(70, Map.of())).isEmpty();
  }

  @Test
  void triggers_ofDifferentRequests_addOneNumberedRunEach() {
    List.of("a", "b", "a", "c", "b").forEach(this::trigger);

    assertThat(state.runs().open())
        .containsExactly("report.manual-1", "report.manual-2", "report.manual-3");
  }

  @Test
  void run_thatSucceeds_orFails_isRecordedSo() {
    trigger("a");
    trigger("b");
    step(
        1,
        Map.of(
            NAME.manualRun(1),
            new Launch(Launch.Status.SUCCEEDED, ""),
            NAME.manualRun(2),
            Launch.failed("no input")));

    assertThat(state.runs().past())
        .containsExactly(
            new Past(NAME.manualRun(1), "succeeded", ""),
            new Past(NAME.manualRun(2), "failed", "no input"));
  }

  @Test
  void past_ofManyRuns_keepsTheLastTen() {
    for (int run = 1; run <= 12; run++) {
      trigger("t" + run);
      step(1, Map.of(NAME.manualRun(run), Launch.failed("no input")));
    }

    assertThat(state.runs().past()).extracting(Past::run).hasSize(10).startsWith(NAME.manualRun(3));
  }

  @Test
  void catchUp_afterAnOutage_recordsASkipOnlyIfARunIsLeftOut() {
    step(90, Map.of());
    assertThat(state.runs().past()).isEmpty();

    step(210, Map.of());
    assertThat(state.runs().past()).extracting(Past::run).containsExactly(NAME.run(minute(120)));
    assertThat(state.runs().open()).containsExactly(NAME.run(minute(60)), NAME.run(minute(180)));
  }
}
