package io.mycelium.node.api.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.JobState;
import io.mycelium.actors.job.Launch;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.node.link.CallbackRef;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LaunchRulesTest {
  private static final TaskId TASK = new TaskId("job.j.1");
  private static final Submitter ADA = new Submitter("ada", "OPERATOR", "first");
  private static final NetworkTask BODY =
      new NetworkTask.RunComponent(
          new ComponentId("count"),
          VersionRange.ANY,
          new Work(
              "main",
              new byte[0],
              Work.Requirements.NONE,
              new Work.OnCutOff.Stop(),
              Duration.ofHours(1)));
  private static final JobPlan PLAN =
      new JobPlan(BODY, List.of(new JobPlan.Page(Digest.of(new byte[0]), 1, 0)), 1);
  private static final JobState JOB =
      JobState.EMPTY.after(new JobEvent.Submitted(PLAN, ADA, Instant.EPOCH));

  private final LaunchRules rules = new LaunchRules(_ -> true);
  private final List<Class<?>> sent = new ArrayList<>();

  /** Gives each command this reply. */
  private Launch.Status follow(LaunchRules.Step step, TaskReply reply) {
    return switch (step) {
      case LaunchRules.Done(Launch launch) -> launch.status();
      case LaunchRules.Ask(_, var command, var next) -> {
        sent.add(command.apply(new CallbackRef<>(_ -> {})).getClass());
        yield follow(next.apply(reply), reply);
      }
    };
  }

  private static Supplier<NetworkTask> refusing(ApiError error) {
    return () -> {
      throw new ApiException(error, "no");
    };
  }

  @Test
  void failedTask_isRetried_onlyForARetryOfItsJob() {
    TaskReply failed = new TaskReply.Accepted(TASK, TaskReply.Phase.FAILED, 1);
    JobState retried = JOB.after(new JobEvent.Retried(ADA, null, null));

    assertThat(follow(rules.item(TASK, JOB, () -> BODY, () -> BODY), failed))
        .isEqualTo(Launch.Status.OPEN);
    assertThat(follow(rules.item(TASK, retried, () -> BODY, () -> BODY), failed))
        .isEqualTo(Launch.Status.OPEN);

    assertThat(sent)
        .containsExactly(
            TaskCommand.Submit.class, TaskCommand.Submit.class, TaskCommand.Retry.class);
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE, DELAYED", "FORBIDDEN, FAILED"})
  void item_thatIsNotAdmitted_isOnlyLookedUp(ApiError error, Launch.Status status) {
    LaunchRules.Step step = rules.item(TASK, JOB, () -> BODY, refusing(error));

    assertThat(follow(step, new TaskReply.Unknown(TASK))).isEqualTo(status);
    assertThat(sent).containsExactly(TaskCommand.Describe.class);
  }

  @Test
  void item_ofACancelledJob_isWithdrawnWithoutAdmission() {
    JobState cancelled = JOB.after(new JobEvent.CancelRequested(ADA));
    LaunchRules.Step step = rules.item(TASK, cancelled, () -> BODY, refusing(ApiError.FORBIDDEN));

    assertThat(follow(step, new TaskReply.Unknown(TASK))).isEqualTo(Launch.Status.OPEN);
    assertThat(sent).containsExactly(TaskCommand.Withdraw.class);
  }

  @ParameterizedTest
  @CsvSource({"QUEUE_FULL, DELAYED", "NO_RELEASE, DELAYED", "OTHER_BODY, FAILED"})
  void refusalOfTheTask_delaysOrFailsTheLaunch(TaskReply.Reason reason, Launch.Status ofItem) {
    TaskReply refusal = new TaskReply.Refused(TASK, reason, "no", true);

    assertThat(follow(rules.item(TASK, JOB, () -> BODY, () -> BODY), refusal)).isEqualTo(ofItem);
  }

  @Test
  void retriedItem_needsNoAdmissionOfItsJob_andIsWithdrawnByACancel() {
    JobState retried = JOB.after(new JobEvent.ItemRetried(0, ADA.cause("retry")));
    JobState cancelled = retried.after(new JobEvent.CancelRequested(ADA));
    TaskReply reply = new TaskReply.Accepted(TASK, TaskReply.Phase.FAILED, 1);

    assertThat(follow(rules.item(TASK, retried, () -> BODY, refusing(ApiError.FORBIDDEN)), reply))
        .isEqualTo(Launch.Status.OPEN);
    var _ = follow(rules.item(TASK, cancelled, () -> BODY, () -> BODY), reply);

    assertThat(sent).containsExactly(TaskCommand.Retry.class, TaskCommand.Withdraw.class);
  }
}
