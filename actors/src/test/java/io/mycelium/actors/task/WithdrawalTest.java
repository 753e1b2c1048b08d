package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.TASK;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.TaskDecisions.Submission;
import io.mycelium.actors.task.body.NetworkTask;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

final class WithdrawalTest {
  private static final FleetView FLEET = Tasks.fleetOf(1);
  private static final Cause RETRY = Cause.of("ada", "retry");

  private static List<TaskEvent> withdraw(TaskState state, NetworkTask body, Cause cause) {
    return Withdrawal.events(
        TASK,
        state,
        new TaskCommand.Withdraw(body, cause, TestInbox.<TaskReply>create().getRef(), null));
  }

  @Test
  void cancellation_ofAnUnknownTask_takesItsIdOnlyAsAWithdrawal() {
    TaskModel task = new TaskModel();
    assertThat(Withdrawal.events(TASK, task.state, CAUSE)).isEmpty();

    task.decide(state -> Withdrawal.events(TASK, state, Withdrawal.of(CAUSE)));
    assertThat(TaskDecisions.submit(task.state, TASK, Tasks.search(), CAUSE, FLEET))
        .isInstanceOf(Submission.Refused.class);
    assertThat(Withdrawal.events(TASK, task.state, Withdrawal.of(CAUSE))).isEmpty();
  }

  @Test
  void submission_afterItsWithdrawal_startsNothing() {
    TaskModel task = new TaskModel().decide(state -> withdraw(state, Tasks.search(), CAUSE));

    assertThat(task.ended().outcome()).isEqualTo(TaskState.Outcome.CANCELLED);
    assertThat(TaskDecisions.submit(task.state, TASK, Tasks.search(), CAUSE, FLEET))
        .isEqualTo(new Submission.Same());
  }

  @Test
  void retry_afterItsWithdrawal_startsNothing() {
    TaskModel task = TaskModel.running(Tasks.search()).fail();
    task.decide(state -> withdraw(state, Tasks.search(), RETRY));

    assertThat(TaskDecisions.retry(task.ended(), RETRY, null, FLEET))
        .isEqualTo(new Submission.Same());
    assertThat(withdraw(task.state, Tasks.search(), RETRY)).isEmpty();
  }

  @Test
  void withdrawal_ofASuccessOrOfAnotherBody_changesNothing() {
    TaskModel succeeded =
        TaskModel.running(Tasks.search()).report(new RunnerReport.Succeeded(TASK, 1, new byte[0]));
    TaskModel other = TaskModel.running(Tasks.with("priority=1")).fail();

    assertThat(withdraw(succeeded.state, Tasks.search(), RETRY)).isEmpty();
    assertThat(withdraw(other.state, Tasks.search(), RETRY)).isEmpty();
  }
}
