package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.TaskDecisions.Submission;
import io.mycelium.api.ComponentId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The events of a reported failure, and the cases in which no further attempt follows. */
final class FailedAttemptsTest {
  @Test
  void message_beforeARetryOrDuringACancellation_isEncryptedToo() {
    TaskCipher cipher = TaskCipher.of(new byte[TaskCipher.KEY_BYTES], Tasks.work("search"));
    TaskEvent retried = TaskModel.running(Tasks.with("retries=1")).fail().events.getLast();
    TaskEvent cancelled = TaskModel.running(Tasks.search()).cancel().fail().events.getLast();

    for (TaskEvent event : List.of(retried, cancelled)) {
      TaskEvent stored = TaskCipher.encrypted(event, Optional.of(cipher));

      assertThat(event).asString().contains("boom");
      assertThat(stored).hasSameClassAs(event).asString().doesNotContain("boom");
      assertThat(TaskCipher.withoutMessage(stored))
          .asString()
          .contains("its message is encrypted")
          .doesNotContain("ciphertext");
    }
  }

  @Test
  void virtualMachine_thatRunsOutOfDisk_isNotStartedOnAnotherNode() {
    FleetView fleet =
        Tasks.fleet(
            List.of(Tasks.facts(node(1)), Tasks.facts(node(2))),
            new ComponentId("vm-manager"),
            new ComponentId("distributed-ram"));
    RunnerReport full = new RunnerReport.Failed(TASK, 1, "no space", null, true);

    assertThat(TaskDecisions.report(TaskModel.running(Tasks.machine()).state, full, fleet))
        .hasExactlyElementsOfTypes(TaskEvent.Failed.class);
  }

  @Test
  void retry_afterTheReleaseIsGone_isRefused() {
    TaskState.Ended failed = TaskModel.running(Tasks.search()).fail().ended();
    FleetView withoutReleases = Tasks.fleet(List.of(Tasks.facts(node(1))));

    assertThat(TaskDecisions.retry(failed, Cause.of("ada", "retry"), null, withoutReleases))
        .isInstanceOfSatisfying(
            Submission.Refused.class,
            refusal -> assertThat(refusal.reason()).isEqualTo(TaskReply.Reason.NO_RELEASE));
  }
}
