package io.mycelium.actors.service;

import static io.mycelium.actors.resident.Residents.ONE;
import static io.mycelium.actors.resident.Residents.member;
import static io.mycelium.actors.resident.Residents.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.resident.Target;
import io.mycelium.actors.service.ServiceEvent.Failed;
import io.mycelium.actors.service.ServiceEvent.Stopping;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The fate of one replica on the first of two nodes. */
final class ReplicaDecisionsTest {
  private static final ServiceRule RULE = ServiceModel.rule("serve", "1");
  private static final TaskId TASK = ServiceModel.NAME.task(1);
  private static final Health PASSING = new Health(4000, true, "");

  private final Map<NodeId, NodeFacts> nodes =
      new HashMap<>(Map.of(node(1), member(1), node(2), member(2)));
  private final Map<NodeId, MemberReport> reports = new HashMap<>();
  private ServiceState state = ServiceState.EMPTY.after(new ServiceEvent.RuleSet(RULE));
  private Duration now = Duration.ZERO;

  ReplicaDecisionsTest() {
    Revision revision = new Revision(state.revisions().template(), ONE);
    state = state.after(new ServiceEvent.Started(TASK, node(1), "north", revision, 7, ""));
  }

  /** The next event, if the task has given this answer since the time 0. */
  private Optional<ServiceEvent> next(Phase phase, long attempt, @Nullable Health health) {
    ServiceTimes times = new ServiceTimes();
    times.advance(state, 0, now);
    Target wanted = new Target.Wanted(ONE);
    ServiceSituation situation =
        new ServiceSituation(
            nodes,
            Map.of(node(1), wanted, node(2), wanted),
            null,
            Map.of(TASK, Observation.of(phase, attempt, "boom", health, Duration.ZERO)),
            reports,
            7,
            times);
    return new ReplicaDecisions(RULE, state, situation).next(state.replicas().getFirst());
  }

  private void becomeHealthy() {
    state = state.after(next(Phase.RUNNING, 1, PASSING).orElseThrow());
  }

  private void drain() {
    becomeHealthy();
    state = state.after(new ServiceEvent.Draining(TASK, "replaced"));
  }

  private void report(int member, long serial) {
    reports.put(node(member), new MemberReport(node(member), serial, 0, List.of(), "", ""));
  }

  @Test
  void endpoint_whoseCheckOrTaskFails_hasFailed() {
    becomeHealthy();

    assertThat(next(Phase.RUNNING, 1, PASSING)).isEmpty();
    assertThat(next(Phase.RUNNING, 1, new Health(4000, false, "status 500")))
        .contains(new Failed(TASK, 1, false, "status 500"));
    assertThat(next(Phase.FAILED, 1, null)).contains(new Failed(TASK, 1, false, "boom"));
    assertThat(next(Phase.SUCCEEDED, 1, null)).containsInstanceOf(Failed.class);
  }

  @Test
  void endpoint_whoseAttemptIsLostOrCancelled_stopsWithoutAFailure() {
    becomeHealthy();

    assertThat(next(Phase.SUBMITTED, 1, null)).containsInstanceOf(Stopping.class);
    assertThat(next(Phase.RUNNING, 2, PASSING)).containsInstanceOf(Stopping.class);
    assertThat(next(Phase.CANCELLING, 1, PASSING)).containsInstanceOf(Stopping.class);
  }

  @Test
  void startingReplica_thatLosesItsFirstAttempt_hasFailed() {
    assertThat(next(Phase.PREPARING, 2, null)).containsInstanceOf(Failed.class);
  }

  @Test
  void startingReplica_withoutAHealthCheck_failsAfterTheLimit() {
    assertThat(next(Phase.RUNNING, 1, null)).isEmpty();

    now = ReplicaDecisions.ROOM_LIMIT;
    assertThat(next(Phase.RUNNING, 1, null)).get().asString().contains("declare a health check");
  }

  @Test
  void startingReplica_thatWaitsForRoom_movesAfterTheLimit_butNotOnceItHasAPort() {
    Health waiting = new Health(0, false, "");
    assertThat(next(Phase.RUNNING, 1, waiting)).isEmpty();

    now = ReplicaDecisions.ROOM_LIMIT;
    assertThat(next(Phase.RUNNING, 1, waiting)).contains(new Failed(TASK, 1, true, "boom"));
    assertThat(next(Phase.RUNNING, 1, new Health(4000, false, "refused"))).isEmpty();
  }

  @Test
  void startingReplica_withoutAnotherUsableNode_keepsItsPlace() {
    now = ReplicaDecisions.ROOM_LIMIT;
    nodes.put(node(2), member(2, NodeKind.RHIZOMORPH, "north", "drained"));
    assertThat(next(Phase.SUBMITTED, 1, null)).isEmpty();

    nodes.put(node(2), member(2, NodeKind.HYPHA, "north", "up"));
    assertThat(next(Phase.SUBMITTED, 1, null)).isEmpty();
  }

  @Test
  void drainingReplica_runsUntilEveryReachableMemberHasTheTableWithoutIt() {
    drain();
    long serial = state.counters().serial();
    report(1, serial);
    assertThat(next(Phase.RUNNING, 1, PASSING)).as("without a report").isEmpty();
    report(2, serial - 1);
    assertThat(next(Phase.RUNNING, 1, PASSING)).as("with an older table").isEmpty();

    reports.remove(node(2));
    nodes.put(node(2), member(2, NodeKind.RHIZOMORPH, "north", "unreachable"));
    assertThat(next(Phase.RUNNING, 1, PASSING)).containsInstanceOf(Stopping.class);
  }

  @Test
  void drainingReplica_whoseAttemptHasEnded_stopsAtOnce() {
    drain();

    assertThat(next(Phase.SUBMITTED, 1, null)).containsInstanceOf(Stopping.class);
  }
}
