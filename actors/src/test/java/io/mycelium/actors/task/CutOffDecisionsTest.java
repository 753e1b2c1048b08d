package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskDecisions.fold;
import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.TaskDecisions.Submission;
import io.mycelium.actors.task.body.Work;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CutOffDecisionsTest {
  private static final FleetView FLEET = Tasks.fleetOf(2);
  private static final TaskState ABSENT = new TaskState.Absent();

  private static Submission submit(Duration ttl) {
    Work work =
        new Work(
            "search",
            new byte[0],
            Work.Requirements.NONE,
            new Work.OnCutOff.Continue(ttl),
            Duration.ofHours(2));
    return TaskDecisions.submit(
        ABSENT,
        TASK,
        Tasks.search(work.with(Tasks.with("retries=1").work().options())),
        CAUSE,
        FLEET);
  }

  private static TaskState.Placed placed() {
    Submission.New accepted = (Submission.New) submit(Duration.ofMinutes(5));
    return (TaskState.Placed) fold(ABSENT, accepted.events());
  }

  private static TaskState running() {
    var leases = List.of(Tasks.lease(1, placed().node(), SEARCH));
    return fold(placed(), TaskDecisions.granted(placed(), 1, leases));
  }

  private static TaskState nodeEnded(TaskState state, boolean orderly) {
    var ended = new TaskCommand.NodeEnded(1, 1, "lost", orderly);
    return fold(state, TaskDecisions.nodeEnded(state, ended, FLEET));
  }

  @Test
  void submit_withATimeOutOfRange_isRefused() {
    for (Duration ttl : List.of(Duration.ZERO, Duration.ofSeconds(-5), Duration.ofDays(31))) {
      assertThat(((Submission.Refused) submit(ttl)).text())
          .isEqualTo("on-cut-off is %s; give a time from 1 s to 30 days, or 'stop'", ttl);
    }
  }

  @Test
  void attempt_thatContinues_asksForAProcess() {
    assertThat(CutOffDecisions.whyInProcess(placed())).contains("t-1 continues");
  }

  @Test
  void lossOfTheNode_holdsTheNextAttemptForTheTimeAndAMargin() {
    TaskState.Waiting waiting = (TaskState.Waiting) nodeEnded(running(), false);

    assertThat(CutOffDecisions.hold(waiting)).isEqualTo(Duration.ofSeconds(302));
    assertThat(TaskDecisions.place(waiting, FLEET)).isEmpty();
  }

  @Test
  void orderlyStop_andALossBeforeTheStart_holdNothing() {
    assertThat(nodeEnded(running(), true)).isInstanceOf(TaskState.Placed.class);
    assertThat(CutOffDecisions.hold((TaskState.Waiting) nodeEnded(placed(), false))).isZero();
  }

  @Test
  void retry_afterATimeLimit_waitsForTheContinuation_andPrefersAnotherNode() {
    var waiting = (TaskState.Waiting) fold(running(), TaskDecisions.outOfTime(running()));

    assertThat(TaskDecisions.pause(waiting)).isGreaterThan(Duration.ofMinutes(5));
    assertThat(((Placement.Here) TaskDecisions.placement(waiting, FLEET)).node())
        .isNotEqualTo(placed().node());
  }

  @Test
  void cancel_thatCannotReachTheAttempt_saysThatItMayStillRun() {
    TaskState stopping = fold(running(), TaskDecisions.cancel(running(), "olga"));

    assertThat(
            List.of(
                TaskDecisions.cancel(nodeEnded(running(), false), "olga"),
                TaskDecisions.lost(stopping, 1, "lost")))
        .allSatisfy(events -> assertThat(events.toString()).contains("may still run"));
    assertThat(TaskDecisions.cancel(placed(), "olga").toString()).doesNotContain("may still run");
  }
}
