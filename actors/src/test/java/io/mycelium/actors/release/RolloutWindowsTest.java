package io.mycelium.actors.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.version.FakeVersions;
import io.mycelium.actors.version.VersionObservation;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.version.CompatibilityMatrix;
import io.mycelium.runtime.version.Evidence;
import io.mycelium.runtime.version.MaintenanceWindow;
import io.mycelium.runtime.version.Rollout;
import io.mycelium.runtime.version.Rollout.Stage;
import io.mycelium.runtime.version.RolloutPlan;
import io.mycelium.runtime.version.UpdatePolicy;
import io.mycelium.runtime.version.VersionChoice;
import io.mycelium.runtime.version.Waves;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a rollout does when maintenance windows open and close on it. */
class RolloutWindowsTest {
  private static final ComponentId HELLO = new ComponentId("acme.hello");
  private static final Version OLD = Version.parse("1.0.0");
  private static final Version NEW = Version.parse("1.1.0");
  private static final NodeId QUICK = new NodeId("a".repeat(NodeId.LENGTH));
  private static final NodeId SLOW = new NodeId("b".repeat(NodeId.LENGTH));
  private static final NodeId OTHER = new NodeId("c".repeat(NodeId.LENGTH));
  private static final RolloutPlan PLAN =
      new RolloutPlan(
          List.of(QUICK, SLOW),
          0,
          Duration.ofHours(24),
          Duration.ofMinutes(15),
          Duration.ofMinutes(5),
          Duration.ofMinutes(30));

  private final FakeVersions versions =
      new FakeVersions().publish("acme.hello", "1.0.0").publish("acme.hello", "1.1.0");
  private final RolloutDecisions decisions = new RolloutDecisions(HELLO, versions);
  private ReleaseState state =
      ReleaseState.EMPTY
          .after(new ReleaseEvent.PolicySet(UpdatePolicy.MANUAL))
          .after(new ReleaseEvent.CurrentMoved(OLD, "asked"));
  private Instant now = Instant.EPOCH;
  private long said;

  private void apply(List<ReleaseEvent> events) {
    decisions.drive(state, events, now).forEach(event -> state = state.after(event));
  }

  private void startsOnSaturday(String windows) {
    now = Instant.parse("2026-11-28T01:00:00Z");
    apply(List.of(new ReleaseEvent.WindowsSet(List.of(MaintenanceWindow.parse(windows)))));
    apply(RolloutDecisions.start(state, NEW, PLAN, Waves.NONE, now));
  }

  private Stage at(String time) {
    now = Instant.parse(time);
    apply(List.of());
    return rollout().stage();
  }

  private Rollout rollout() {
    return Objects.requireNonNull(state.rollout());
  }

  private void sees(NodeId node, boolean passed) {
    Version core = Version.parse("0.1.0");
    VersionObservation sighting =
        new VersionObservation(
            "home",
            new Evidence(HELLO, NEW, Evidence.CORE, core, passed, node),
            core,
            new VersionObservation.Moment(1, ++said, now.toEpochMilli()),
            null,
            0,
            "seen");
    apply(RolloutDecisions.observed(state, sighting, new byte[] {1}));
  }

  /** What the next task on a node gets. */
  private Version next(NodeId node) {
    return VersionChoice.of(
                new VersionChoice.Ask(HELLO, VersionRange.ANY, node, Set.of(OLD, NEW)),
                state.rules(),
                true,
                versions,
                CompatibilityMatrix.EMPTY)
            instanceof VersionChoice.Take take
        ? take.version()
        : Version.parse("0.0.0");
  }

  @Test
  void canary_thatHasNotTakenIt_waitsForTheNextWindow_andOneThatHasKeepsIt() {
    startsOnSaturday("daily 02:00-02:10 UTC");
    assertThat(next(QUICK)).as("no window yet").isEqualTo(OLD);
    assertThat(at("2026-11-28T02:00:00Z")).isEqualTo(Stage.CANARY);
    sees(QUICK, true);
    assertThat(next(SLOW)).as("the window is open").isEqualTo(NEW);

    assertThat(at("2026-11-28T02:10:00Z")).isEqualTo(Stage.PLANNED);
    assertThat(rollout().reason())
        .isEqualTo("1 of 2 canaries have used it until the maintenance window closed");
    assertThat(next(QUICK)).isEqualTo(NEW);
    assertThat(next(SLOW)).isEqualTo(OLD);

    assertThat(at("2026-11-29T02:00:00Z")).isEqualTo(Stage.CANARY);
    assertThat(next(SLOW)).isEqualTo(NEW);
    sees(SLOW, true);
    assertThat(at("2026-11-29T02:05:00Z")).isEqualTo(Stage.PROMOTING);
  }

  @Test
  void canaryLimit_countsTheTimeInWhichAWindowIsOpen_ofAllWindowsTogether() {
    startsOnSaturday("daily 02:00-02:10 UTC");
    at("2026-11-28T02:00:00Z");
    at("2026-11-28T02:10:00Z");
    at("2026-11-29T02:00:00Z");

    assertThat(at("2026-11-29T02:04:59Z")).isEqualTo(Stage.CANARY);
    assertThat(at("2026-11-29T02:05:00Z")).isEqualTo(Stage.ROLLING_BACK);
    assertThat(rollout().reason()).isEqualTo("0 of 2 canaries have used it within PT15M");
  }

  @Test
  void rollout_whoseNextWindowIsTooFarAway_goesBack() {
    startsOnSaturday("Sat 02:00-02:10 UTC");
    at("2026-11-28T02:00:00Z");
    sees(QUICK, true);
    at("2026-11-28T02:10:00Z");

    assertThat(at("2026-11-29T02:09:59Z")).isEqualTo(Stage.PLANNED);
    assertThat(at("2026-11-29T02:10:00Z")).isEqualTo(Stage.ROLLING_BACK);
    assertThat(rollout().reason()).isEqualTo("no maintenance window opened for PT24H");
    assertThat(next(QUICK)).isEqualTo(OLD);
  }

  @Test
  void failureAndAbort_whileNoWindowIsOpen_leadBackAtOnce() {
    startsOnSaturday("daily 02:00-02:10 UTC");
    at("2026-11-28T02:00:00Z");
    sees(QUICK, true);
    at("2026-11-28T12:00:00Z");
    ReleaseState waiting = state;

    sees(QUICK, false);
    assertThat(rollout().stage()).isEqualTo(Stage.ROLLING_BACK);
    assertThat(next(QUICK)).isEqualTo(OLD);

    state = waiting;
    apply(RolloutDecisions.abort(state));
    assertThat(rollout().stage()).isEqualTo(Stage.ROLLING_BACK);
    assertThat(next(QUICK)).isEqualTo(OLD);
  }

  @Test
  void canary_thatWasTakingItWhenTheWindowClosed_hasTakenIt_andAllAreWatchedAtOnce() {
    startsOnSaturday("daily 02:00-02:10 UTC");
    sees(SLOW, true);
    assertThat(rollout().proven()).as("asked for by name before it began").isEmpty();
    at("2026-11-28T02:00:00Z");
    sees(QUICK, true);
    at("2026-11-28T02:10:00Z");
    sees(SLOW, true);

    assertThat(rollout().stage()).isEqualTo(Stage.SOAK);
    assertThat(next(SLOW)).isEqualTo(NEW);
    assertThat(at("2026-11-28T03:00:00Z")).as("no window").isEqualTo(Stage.SOAK);
    assertThat(next(OTHER)).isEqualTo(OLD);
  }

  @Test
  void fleet_thatWasMovedWhileAWindowWasOpen_followsAlsoAfterIt() {
    startsOnSaturday("daily 02:00-02:10 UTC");
    at("2026-11-28T02:00:00Z");
    sees(QUICK, true);
    sees(SLOW, true);
    assertThat(at("2026-11-28T02:05:00Z")).isEqualTo(Stage.PROMOTING);

    assertThat(at("2026-11-28T02:20:00Z")).isEqualTo(Stage.PROMOTING);
    assertThat(next(OTHER)).isEqualTo(NEW);
    sees(OTHER, false);
    assertThat(rollout().stage()).isEqualTo(Stage.ROLLING_BACK);
    assertThat(next(OTHER)).isEqualTo(OLD);
  }
}
