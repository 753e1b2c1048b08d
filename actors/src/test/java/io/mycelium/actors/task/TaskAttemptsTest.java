package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskDecisions.MAX_ATTEMPTS;
import static io.mycelium.actors.task.TaskDecisions.fold;
import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.fleetOf;
import static io.mycelium.actors.task.Tasks.lease;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.TaskDecisions.Submission;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which attempts count, and what a retry starts from. */
class TaskAttemptsTest {
  private static final Cause RETRY = Cause.of("bob", "retry");
  private static final FleetView ONE_NODE = fleetOf(1);

  private static TaskState submitted(FleetView view) {
    TaskState absent = new TaskState.Absent();
    return after(absent, TaskDecisions.submit(absent, TASK, Tasks.search(), CAUSE, view));
  }

  private static TaskState after(TaskState state, Submission submission) {
    return fold(state, ((Submission.New) submission).events());
  }

  private static TaskState.Running running(TaskState state) {
    TaskState.Placed placed = (TaskState.Placed) state;
    var leases = List.of(lease(placed.attempt(), placed.node(), SEARCH));
    return (TaskState.Running)
        fold(placed, TaskDecisions.granted(placed, placed.attempt(), leases));
  }

  private static TaskState crashed(TaskState state) {
    TaskState.Running running = running(state);
    TaskState lost =
        fold(
            running,
            TaskDecisions.nodeLost(running, running.leases().getFirst(), "lost", ONE_NODE));
    return fold(lost, TaskDecisions.place(lost, ONE_NODE));
  }

  private static TaskState.Ended exhausted(TaskState placed) {
    TaskState state = placed;
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      state = crashed(state);
    }
    return (TaskState.Ended) state;
  }

  private static FleetView restartedAs(long incarnation) {
    FleetView.Capacity capacity = Tasks.facts(node(1)).capacity();
    return Tasks.fleet(
        List.of(
            new FleetView.NodeFacts(
                node(1), incarnation, NodeKind.RHIZOMORPH, "", capacity, _ -> true, true, false)),
        SEARCH);
  }

  @Test
  void orderlyStops_howeverMany_costNoAttemptAndRaiseNoTier() {
    TaskState state = submitted(restartedAs(1));
    for (int start = 1; start <= 2 * MAX_ATTEMPTS; start++) {
      TaskState running = running(state);
      state = fold(running, TaskDecisions.nodeStopped(running, start, restartedAs(start)));
      assertThat(state)
          .as("while the stopped node's card is seen")
          .isInstanceOf(TaskState.Waiting.class);
      state = fold(state, TaskDecisions.place(state, restartedAs(start + 1L)));
    }
    TaskState.Running running = running(state);

    assertThat(
            TaskDecisions.nodeLost(running, running.leases().getFirst(), "lost", Tasks.fleetOf(0)))
        .as("the first loss that counts")
        .containsExactly(new TaskEvent.AttemptLost(2L * MAX_ATTEMPTS + 1, "lost", false));
  }

  @Test
  void loadFailure_triesEachNodeOnce_thenFailsWithTheReason() {
    FleetView two = fleetOf(2);
    TaskState.Placed first = (TaskState.Placed) submitted(two);

    var second = (TaskState.Placed) fold(first, TaskDecisions.loadFailed(first, "no class", two));
    var ended = (TaskState.Ended) fold(second, TaskDecisions.loadFailed(second, "no class", two));

    assertThat(second.node()).isNotEqualTo(first.node());
    assertThat(ended.outcome()).isEqualTo(TaskState.Outcome.FAILED);
    assertThat(ended.reason()).isEqualTo("no class");
  }

  @Test
  void retry_ofAFailedTask_hasAllAttemptsAgainAndKeepsItsTier() {
    TaskState.Ended failed = exhausted(submitted(ONE_NODE));

    TaskState.Placed again =
        (TaskState.Placed) after(failed, TaskDecisions.retry(failed, RETRY, null, ONE_NODE));

    assertThat(again.attempt()).isEqualTo(MAX_ATTEMPTS + 1);
    assertThat(again.order().cause()).isEqualTo(RETRY.withTask(TASK));
    assertThat(again.losses().suspicion()).contains("when the node died");
    TaskState.Ended failedAgain = exhausted(again);
    assertThat(failedAgain.attempt()).isEqualTo(2L * MAX_ATTEMPTS);
    assertThat(TaskDecisions.retry(failedAgain, RETRY, null, ONE_NODE))
        .as("the same request, delivered twice")
        .isEqualTo(new Submission.Same());
  }

  @Test
  void retry_ofAnOpenOrSucceededTask_isRefused() {
    TaskState.Running running = running(submitted(ONE_NODE));
    var success = new RunnerReport.Succeeded(TASK, 1, new byte[0]);
    var done = (TaskState.Known) fold(running, TaskDecisions.report(running, success, ONE_NODE));

    assertThat(((Submission.Refused) TaskDecisions.retry(running, RETRY, null, ONE_NODE)).text())
        .isEqualTo("task t-1 has not ended; only a failed or cancelled task can be retried");
    assertThat(((Submission.Refused) TaskDecisions.retry(done, RETRY, null, ONE_NODE)).text())
        .startsWith("task t-1 has succeeded");
  }
}
