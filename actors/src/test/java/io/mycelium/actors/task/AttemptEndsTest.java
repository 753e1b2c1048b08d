package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskModel.NOBODY;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.body.Work;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** The end of an attempt decides whether, when and where the next one runs. */
final class AttemptEndsTest {
  private static final FleetView FLEET = Tasks.fleetOf(3);

  private final TaskModel task = TaskModel.running(Tasks.with("retries=2"));

  private Duration pause() {
    return TaskDecisions.pause(task.waiting());
  }

  private List<TaskEvent> steer(boolean now) {
    TaskCommand.Steer steer =
        new TaskCommand.Steer(
            SEARCH, 1, List.of(node(3), node(2)), now, TestInbox.<TaskReply>create().getRef());
    return Steering.steer(task.state, steer, FLEET);
  }

  @Test
  void attempt_thatStopsUnasked_isRepeated_andOneThatStopsOnRequestIsNot() {
    task.report(new RunnerReport.Cancelled(TASK, 1)).placeOn(node(2)).start();
    task.cancel().report(new RunnerReport.Cancelled(TASK, 2));

    assertThat(task.ended().reason()).isEqualTo("stopped on request");
  }

  @Test
  void attempt_thatIsBeingCancelled_isNotMovedByADrain() {
    assertThat(TaskMoves.move(task.cancel().state, node(1), FLEET)).isEmpty();
  }

  @Test
  void pause_afterFailures_isTheBackoffOfTheRetry_andAfterALaterLossNotAnyMore() {
    task.fail().placeOn(node(2)).start().fail();
    assertThat(pause()).isEqualTo(Duration.ofSeconds(2));

    task.placeOn(node(3)).start().lose();
    assertThat(pause()).isEqualTo(TaskDecisions.MIN_BACKOFF);
  }

  @Test
  void pause_afterANodeWasStoppedOnPurpose_isNone() {
    task.decide(state -> TaskDecisions.nodeStopped(state, 1, NOBODY));

    assertThat(pause()).isZero();
  }

  @Test
  void refusalByADrain_doesNotCount_butLengthensThePause_untilAnAttemptHasRun() {
    task.lose().placeOn(node(2));
    task.decide(_ -> TaskDecisions.refusedByDrain(task.attempting(), "drained"));
    assertThat(task.waiting().losses().counted()).isEqualTo(1);
    assertThat(pause()).isEqualTo(TaskDecisions.backoff(2));

    task.placeOn(node(3)).start().lose();
    assertThat(pause()).isEqualTo(TaskDecisions.backoff(2));
  }

  @Test
  void preferredNodes_areStoredOnce_andEachIsTriedOnce() {
    task.decide(_ -> steer(false));
    assertThat(steer(false)).isEmpty();

    task.lose().decide(state -> TaskDecisions.place(state, FLEET));
    assertThat(task.attempting().node()).isEqualTo(node(3));
    task.lose().decide(state -> TaskDecisions.place(state, FLEET));
    assertThat(task.attempting().node()).isEqualTo(node(2));
  }

  @Test
  void attempt_thatAsksToMoveNow_isPlacedOnTheFirstOfItsNodes() {
    assertThat(task.decide(_ -> steer(true)).attempting().node()).isEqualTo(node(3));
  }

  @Test
  void continuation_ofExactlyTheShortestOrLongestTime_isAccepted() {
    for (Duration ttl :
        List.of(CutOffDecisions.MIN_CONTINUATION, CutOffDecisions.MAX_CONTINUATION)) {
      Work.OnCutOff continues = new Work.OnCutOff.Continue(ttl);
      Work work = new Work("search", new byte[0], Work.Requirements.NONE, continues, ttl);

      assertThat(CutOffDecisions.refusal(Tasks.search(work))).isEmpty();
    }
  }
}
