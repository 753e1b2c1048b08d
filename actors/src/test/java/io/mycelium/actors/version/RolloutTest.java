package io.mycelium.actors.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.runtime.version.Evidence;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.Rollout.Move;
import io.mycelium.runtime.version.Rollout.Stage;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.Trial;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.UpdateRules;
import io.mycelium.runtime.version.Waves;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RolloutTest {
  private static final Version FROM = Version.parse("1.0.0");
  private static final Version TO = Version.parse("1.1.0");
  private static final NodeId ONE = new NodeId("a".repeat(NodeId.LENGTH));
  private static final NodeId TWO = new NodeId("b".repeat(NodeId.LENGTH));
  private static final NodeId OTHER = new NodeId("c".repeat(NodeId.LENGTH));
  private static final Instant START = Instant.parse("2026-11-28T12:00:00Z");
  private static final RolloutPlan PLAN =
      new RolloutPlan(
          List.of(ONE, TWO),
          1,
          Duration.ofHours(24),
          Duration.ofMinutes(15),
          Duration.ofMinutes(10),
          Duration.ofMinutes(5));
  private static final UpdateRules RULES =
      UpdateRules.NONE.with(UpdatePolicy.MANUAL, List.of()).at(FROM);

  private static Rollout in(Stage stage) {
    return Rollout.planned(FROM, TO, PLAN, START.toEpochMilli(), List.of())
        .moved(stage, START.toEpochMilli(), "so");
  }

  private static Evidence evidence(NodeId node, boolean passed) {
    return new Evidence(
        new ComponentId("a"), TO, Evidence.CORE, Version.parse("0.1.0"), passed, node);
  }

  private static Optional<Move> after(Rollout rollout, Duration past) {
    return rollout.next(RULES, true, "", START.plus(past));
  }

  @Test
  void waves_takeItOneAfterTheOther_andTheirFailuresCount() {
    NodeId last = new NodeId("d".repeat(NodeId.LENGTH));
    Rollout soak = in(Stage.SOAK).through(new Waves(List.of(List.of(OTHER), List.of(last)), 0));
    assertThat(soak.trial()).isEqualTo(new Trial(TO, List.of(ONE, TWO)));
    assertThat(soak.concerns(evidence(OTHER, false))).isFalse();
    assertThat(after(soak, PLAN.soak().minusMillis(1))).isEmpty();
    assertThat(after(soak, PLAN.soak()))
        .hasValue(new Move(Stage.SOAK, "wave 1 of 3; the nodes before it were healthy for PT10M"));

    Rollout first = soak.moved(Stage.SOAK, START.toEpochMilli(), "so");
    assertThat(first.trial()).isEqualTo(new Trial(TO, List.of(ONE, TWO, OTHER)));
    assertThat(first.concerns(evidence(OTHER, false))).isTrue();
    assertThat(first.concerns(evidence(last, false))).isFalse();

    Rollout second = first.moved(Stage.SOAK, START.toEpochMilli(), "so");
    assertThat(after(second, PLAN.soak()).map(Move::stage)).hasValue(Stage.PROMOTING);
    assertThat(second.moved(Stage.ROLLING_BACK, START.toEpochMilli(), "so").trial()).isNull();
  }

  @Test
  void soak_thatAWrongClockBeganInTheFuture_beginsAgainWithTheSameWave() {
    Waves waves = new Waves(List.of(List.of(OTHER)), 0);
    Rollout soak =
        in(Stage.SOAK).through(waves).seen(evidence(ONE, true)).seen(evidence(TWO, true));
    assertThat(after(soak, Duration.ofMinutes(-1))).isEmpty();

    Instant now = START.minus(Duration.ofDays(1));
    for (int moves = 0; moves < 2; moves++) {
      Move move = soak.next(RULES, true, "", now).orElseThrow();
      soak = soak.moved(move.stage(), now.toEpochMilli(), move.reason());
    }

    assertThat(soak.next(RULES, true, "", now)).isEmpty();
    assertThat(soak)
        .returns(Stage.SOAK, Rollout::stage)
        .returns(now.toEpochMilli(), Rollout::sinceEpochMs)
        .returns(waves, Rollout::waves);
  }

  @Test
  void canaries_onceAllHaveUsedIt_areWatchedAndThenAllNodesAre() {
    Rollout canary = in(Stage.CANARY).seen(evidence(ONE, true));
    assertThat(after(canary, Duration.ZERO)).isEmpty();
    assertThat(after(canary.seen(evidence(TWO, true)), Duration.ZERO))
        .hasValue(new Move(Stage.SOAK, "all 2 canaries use it"));

    assertThat(after(in(Stage.SOAK), PLAN.soak().minusMillis(1))).isEmpty();
    assertThat(after(in(Stage.SOAK), PLAN.soak()))
        .hasValue(new Move(Stage.PROMOTING, "the canaries were healthy for PT10M"));
    assertThat(after(in(Stage.PROMOTING), PLAN.watch()))
        .hasValue(new Move(Stage.DONE, "all nodes were healthy for PT5M"));
  }

  @Test
  void canary_thatNobodyUses_isRolledBackAtItsDeadline() {
    Rollout canary = in(Stage.CANARY).seen(evidence(ONE, true));

    assertThat(after(canary, PLAN.canaryLimit().minusMillis(1))).isEmpty();
    assertThat(after(canary, PLAN.canaryLimit()))
        .hasValue(new Move(Stage.ROLLING_BACK, "1 of 2 canaries have used it within PT15M"));
  }

  @Test
  void failures_withinTheBudget_areBorne_oneMoreRollsBack() {
    for (Stage stage : List.of(Stage.CANARY, Stage.SOAK, Stage.PROMOTING)) {
      Rollout failing = in(stage).seen(evidence(ONE, false));
      assertThat(after(failing, Duration.ZERO)).as("%s", stage).isEmpty();
      assertThat(after(failing.seen(evidence(TWO, false)), Duration.ZERO))
          .as("%s", stage)
          .hasValue(new Move(Stage.ROLLING_BACK, "2 failures, the error budget is 1"));
    }
  }

  @Test
  void evidence_concernsTheCanaries_andAllNodesOnceAllTakeIt() {
    assertThat(in(Stage.CANARY).concerns(evidence(OTHER, false))).isFalse();
    assertThat(in(Stage.SOAK).concerns(evidence(ONE, false))).isTrue();
    assertThat(in(Stage.PROMOTING).concerns(evidence(OTHER, false))).isTrue();
    assertThat(in(Stage.CANARY).concerns(evidence(ONE, true))).isTrue();
    assertThat(in(Stage.CANARY).seen(evidence(ONE, true)).concerns(evidence(ONE, true))).isFalse();
    assertThat(in(Stage.ROLLING_BACK).concerns(evidence(ONE, false))).isFalse();
    Evidence ofAnother =
        new Evidence(new ComponentId("a"), FROM, Evidence.CORE, Version.parse("0.1.0"), false, ONE);
    assertThat(in(Stage.SOAK).concerns(ofAnother)).isFalse();
  }

  @Test
  void abortYankAndPin_rollBack_andAnAbortEndsAsSuch() {
    assertThat(after(in(Stage.SOAK).aborted(), Duration.ZERO))
        .hasValue(new Move(Stage.ROLLING_BACK, "aborted"));
    assertThat(in(Stage.SOAK).next(RULES, false, "", START))
        .hasValue(new Move(Stage.ROLLING_BACK, "1.1.0 was withdrawn"));
    assertThat(in(Stage.SOAK).next(RULES.withPin(null, FROM), true, "", START))
        .hasValue(new Move(Stage.ROLLING_BACK, "the component was pinned to 1.0.0"));

    assertThat(after(in(Stage.ROLLING_BACK), Rollout.ROLLBACK).orElseThrow().stage())
        .isEqualTo(Stage.ROLLED_BACK);
    assertThat(after(in(Stage.ROLLING_BACK).aborted(), Rollout.ROLLBACK).orElseThrow().stage())
        .isEqualTo(Stage.ABORTED);
    assertThat(after(in(Stage.PLANNED).aborted(), Duration.ZERO).orElseThrow().stage())
        .isEqualTo(Stage.ABORTED);
  }

  @Test
  void reason_namesTheFailureOnlyWhenFailuresAreWhy() {
    Rollout failed = in(Stage.SOAK).seen(evidence(ONE, false)).seen(evidence(TWO, false));

    assertThat(failed.next(RULES, true, "task t-1: broken", START))
        .hasValue(
            new Move(Stage.ROLLING_BACK, "2 failures, the error budget is 1: task t-1: broken"));
    assertThat(failed.next(RULES, false, "task t-1: broken", START))
        .hasValue(new Move(Stage.ROLLING_BACK, "1.1.0 was withdrawn"));
  }

  @Test
  void end_thatIsNoSuccess_givesItsVersionUp_andSuccessDownwardsWhatLiesAbove() {
    assertThat(in(Stage.PROMOTING).whyGivenUp(TO)).isEmpty();
    for (Stage end : List.of(Stage.ROLLED_BACK, Stage.ABORTED)) {
      Rollout ended = in(end);
      assertThat(ended.whyGivenUp(TO)).hasValue("so");
      assertThat(ended.whyGivenUp(FROM)).isEmpty();
    }
    assertThat(in(Stage.DONE).whyGivenUp(TO)).isEmpty();

    Rollout down =
        Rollout.planned(TO, FROM, PLAN, START.toEpochMilli(), List.of())
            .moved(Stage.DONE, START.toEpochMilli(), "done");
    assertThat(down.whyGivenUp(TO)).hasValue("done");
    assertThat(down.whyGivenUp(FROM)).isEmpty();
    assertThat(down.whyGivenUp(Version.parse("99.0.0"))).isEmpty();
  }

  @Test
  void version_thatWasGivenUp_staysSoUntilARolloutOfItself_andOfTheLastRolloutsOnly() {
    Rollout last = in(Stage.ROLLED_BACK);
    for (int i = 0; i < Rollout.MAX_EARLIER; i++) {
      assertThat(last.whyGivenUp(TO)).as("after %d others", i).hasValue("so");
      last = next(last, Version.parse("2.0." + i)).moved(Stage.ABORTED, 0, "another");
    }
    assertThat(last.whyGivenUp(TO)).isEmpty();
    assertThat(last.earlier()).hasSize(Rollout.MAX_EARLIER);

    Rollout again = next(in(Stage.ROLLED_BACK), TO);
    assertThat(again.whyGivenUp(TO)).isEmpty();
    assertThat(next(again.moved(Stage.DONE, 0, "well"), FROM).whyGivenUp(TO)).isEmpty();
  }

  private static Rollout next(Rollout last, Version to) {
    return Rollout.planned(FROM, to, PLAN, START.toEpochMilli(), last.courses());
  }

  @Test
  void plan_waitsForAWindowAndNoLongerThanItsLimit() {
    UpdateRules sundays =
        RULES.with(UpdatePolicy.MANUAL, List.of(MaintenanceWindow.parse("Sun 02:00-04:00 UTC")));

    assertThat(in(Stage.PLANNED).next(sundays, true, "", START)).isEmpty();
    assertThat(in(Stage.PLANNED).next(sundays, true, "", Instant.parse("2026-11-29T02:00:00Z")))
        .hasValue(new Move(Stage.CANARY, "begun"));
    assertThat(in(Stage.PLANNED).next(sundays, true, "", START.plus(PLAN.windowLimit())))
        .hasValue(new Move(Stage.ABORTED, "no maintenance window opened for PT24H"));
  }

  @Test
  void soak_thatEndsAfterTheWindow_waitsForTheNextOneAndNoLongerThanItsLimit() {
    UpdateRules saturdays =
        RULES.with(UpdatePolicy.MANUAL, List.of(MaintenanceWindow.parse("Sat 10:00-12:05 UTC")));
    Rollout soaking = in(Stage.SOAK);

    assertThat(soaking.next(saturdays, true, "", START.plus(PLAN.soak()))).isEmpty();
    Instant limit = START.plus(PLAN.soak()).plus(PLAN.windowLimit());
    assertThat(soaking.next(saturdays, true, "", limit))
        .hasValue(new Move(Stage.ROLLING_BACK, "no maintenance window opened for PT24H"));
    assertThat(soaking.next(saturdays, true, "", Instant.parse("2026-12-05T10:00:00Z")))
        .hasValue(new Move(Stage.PROMOTING, "the canaries were healthy for PT10M"));
  }

  @Test
  void plan_beyondALimit_isRefusedWithBothNumbers() {
    assertThatThrownBy(
            () ->
                new RolloutPlan(
                    List.of(), 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO))
        .hasMessage("a rollout has 0 canaries, allowed are 1 to 64");
    assertThatThrownBy(
            () ->
                new RolloutPlan(
                    List.of(ONE),
                    0,
                    Duration.ZERO,
                    Duration.ZERO,
                    Duration.ofDays(15),
                    Duration.ZERO))
        .hasMessage("soak of PT360H is not from 0 to PT336H");
  }
}
