package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskModel.NOBODY;
import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two attempts of a task must not run at once, nor an older one decide its outcome. */
final class GivenUpAttemptsTest {
  private final List<Lease> stopRequests = new ArrayList<>();
  private final AttemptProgress next = new AttemptProgress(2, 0);
  private long nanos = Duration.ofHours(1).toNanos();

  private static TaskModel running() {
    return TaskModel.running(Tasks.search());
  }

  private static TaskModel runningWithARetry() {
    return TaskModel.running(Tasks.with("retries=1"));
  }

  private EarlierAttempts recovered(TaskModel task) {
    EarlierAttempts earlier = new EarlierAttempts(stopRequests::add, () -> nanos);
    TaskState state = new TaskState.Absent();
    long number = 0;
    for (TaskEvent event : task.events) {
      state = state.after(event);
      Envelope.Content content =
          new Envelope.Content(
              "task",
              ++number,
              TaskActor.EVENTS.encode(event),
              new HybridTime(1, number),
              1,
              CAUSE,
              Envelope.GENESIS);
      earlier.applied(Envelope.seal(content), state);
    }
    return earlier;
  }

  private boolean holdsBack(TaskModel task) {
    return recovered(task).holdsBack(next);
  }

  @Test
  void nextAttempt_afterALoss_waitsUntilTheLostOneReportsItsEnd() {
    EarlierAttempts earlier = recovered(running().lose().placeOn(node(2)));

    assertThat(earlier.holdsBack(next)).isTrue();
    assertThat(stopRequests).containsExactly(Tasks.lease(1, node(1), SEARCH));
    assertThat(next.detail()).isEqualTo("waits for attempt 1 to stop");

    assertThat(earlier.stopped(new RunnerReport.Progress(TASK, 1, 0.5, ""))).isFalse();
    assertThat(earlier.stopped(new RunnerReport.LogLines(TASK, 1, List.of("a")))).isFalse();
    assertThat(earlier.holdsBack(next)).isTrue();

    assertThat(earlier.stopped(new RunnerReport.Cancelled(TASK, 1))).isTrue();
    assertThat(earlier.stopped(new RunnerReport.Cancelled(TASK, 1))).as("again").isFalse();
    assertThat(earlier.holdsBack(next)).isFalse();
  }

  @Test
  void nextAttempt_withoutAReport_waitsOnlyUpToTheLimit() {
    EarlierAttempts earlier = recovered(running().lose());
    assertThat(earlier.holdsBack(next)).isTrue();

    nanos += EarlierAttempts.STOP_LIMIT.toNanos() - 1;
    assertThat(earlier.holdsBack(next)).isTrue();
    nanos++;
    assertThat(earlier.holdsBack(next)).isFalse();
  }

  @Test
  void attempt_thatWasEndedWithoutItsRunner_holdsTheNextBack() {
    Duration grace = Duration.ofSeconds(30);

    assertThat(holdsBack(running().decide(TaskDecisions::outOfTime))).isTrue();
    assertThat(holdsBack(runningWithARetry().decide(TaskDecisions::outOfTime))).isTrue();
    assertThat(holdsBack(running().cancel().lose())).isTrue();
    assertThat(holdsBack(running().cancel().decide(is -> TaskDecisions.notStopped(is, grace))))
        .isTrue();
    assertThat(holdsBack(running().decide(is -> TaskMoves.move(is, node(1), Tasks.fleetOf(2)))))
        .isTrue();
  }

  @Test
  void attempt_thatIsKnownToHaveEnded_holdsNothingBack() {
    assertThat(holdsBack(running().fail())).isFalse();
    assertThat(holdsBack(runningWithARetry().fail())).isFalse();
    assertThat(holdsBack(running().cancel().report(new RunnerReport.Cancelled(TASK, 1)))).isFalse();
    assertThat(holdsBack(running().decide(is -> TaskDecisions.nodeStopped(is, 1, NOBODY))))
        .isFalse();
    assertThat(holdsBack(running().lose().placeOn(node(2)).start().fail())).isFalse();
  }

  @Test
  void worker_mayReport_onlyOnAnAttemptThatWasPlacedOnIt() {
    TaskModel task = running().lose().placeOn(node(2));
    EarlierAttempts earlier = recovered(task);

    assertThat(earlier.ranOn(task.state, 1, node(1))).isTrue();
    assertThat(earlier.ranOn(task.state, 2, node(2))).isTrue();
    assertThat(earlier.ranOn(task.state, 1, node(2))).isFalse();
    assertThat(earlier.ranOn(task.state, 2, node(1))).isFalse();
  }

  @Test
  void outcome_ofAnOlderAttempt_isRecordedOnceAsRefused() {
    TaskModel task = running().lose().placeOn(node(2)).start();
    EarlierAttempts earlier = recovered(task);
    RunnerReport late = new RunnerReport.Succeeded(TASK, 1, new byte[0]);

    assertThat(earlier.stale(task.state, new RunnerReport.Progress(TASK, 1, 1, ""))).isEmpty();
    assertThat(earlier.stale(task.state, late))
        .containsExactly(new TaskEvent.StaleRefused(1, 2, "succeeded"));
    assertThat(earlier.stale(task.state, late)).isEmpty();
    assertThat(earlier.stale(task.state, new RunnerReport.Failed(TASK, 2, "boom"))).isEmpty();
  }
}
