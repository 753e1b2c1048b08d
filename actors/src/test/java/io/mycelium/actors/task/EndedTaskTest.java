package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.HiddenInput;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When the entity of an ended task leaves memory. */
class EndedTaskTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Duration LONGER_THAN_IT_STAYS = Duration.ofMillis(400);

  private final RecordingEntities instances = new RecordingEntities();
  private final FakeFleet fleet = new FakeFleet(Tasks.fleetOf(1));
  private final TestProbe<RunnerCommand> runner = ACTORS.createTestProbe();
  private final TestProbe<ClusterSharding.ShardCommand> shard = ACTORS.createTestProbe();
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              Tasks.TASK,
              new TaskPorts(
                  instances,
                  fleet,
                  Tasks.queue(10),
                  InstantSource.fixed(Instant.ofEpochMilli(1_000)),
                  () -> 0,
                  TaskSettings.DEFAULTS,
                  _ -> {}),
              shard.ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    task.clear();
  }

  private TaskReply submit() {
    return task.<TaskReply>runCommand(to -> new TaskCommand.Submit(Tasks.search(), Tasks.CAUSE, to))
        .reply();
  }

  private void run(RunnerReport... reports) {
    var _ = submit();
    TaskState.Attempting placed = (TaskState.Attempting) task.getState().state();
    Lease lease = Tasks.lease(1, placed.node(), Tasks.SEARCH);
    task.runCommand(new TaskCommand.FromInstance(new LeaseReply.Granted(lease, runner.ref())));
    for (RunnerReport report : reports) {
      task.runCommand(new TaskCommand.FromRunner(report));
    }
  }

  private static RunnerReport succeeded() {
    return new RunnerReport.Succeeded(Tasks.TASK, 1, new byte[] {7}, null);
  }

  @Test
  void task_thatHasEnded_answersItsCallersAndLeavesButStaysKnown() {
    run();
    TestProbe<TaskReply> caller = ACTORS.createTestProbe();
    task.runCommand(new TaskCommand.AwaitEnd(caller.ref()));

    task.runCommand(new TaskCommand.FromRunner(succeeded()));

    caller.expectMessageClass(TaskReply.Description.class);
    shard.expectMessageClass(ClusterSharding.Passivate.class);
    task.restart();
    assertThat(submit())
        .isEqualTo(new TaskReply.Accepted(Tasks.TASK, TaskReply.Phase.SUCCEEDED, 1));
    assertThat(task.runCommand(new TaskCommand.FromRunner(succeeded())).events()).isEmpty();
    task.runCommand(new TaskCommand.AwaitEnd(caller.ref()));
    assertThat(caller.expectMessageClass(TaskReply.Description.class).result()).containsExactly(7);
  }

  private TaskReply.@Nullable Past past() {
    return ((TaskReply.Description) task.<TaskReply>runCommand(TaskCommand.Describe::new).reply())
        .past();
  }

  @Test
  void description_namesTheSubmissionTimeAndTheFinalNode_alsoAfterARecovery() {
    run();
    NodeId node = ((TaskState.Attempting) task.getState().state()).node();
    task.runCommand(new TaskCommand.FromRunner(succeeded()));

    assertThat(past())
        .returns(1_000L, TaskReply.Past::submittedMs)
        .returns(node, TaskReply.Past::lastNode)
        .returns(Tasks.CAUSE.principal(), TaskReply.Past::principal);
    task.restart();
    assertThat(past())
        .returns(1_000L, TaskReply.Past::submittedMs)
        .returns(node, TaskReply.Past::lastNode)
        .returns(Tasks.CAUSE.principal(), TaskReply.Past::principal);
  }

  private static TaskCommand measuredFailure() {
    return new TaskCommand.FromRunner(
        new RunnerReport.Failed(Tasks.TASK, 1, "boom", null, false, null, Tasks.USAGE));
  }

  @Test
  void usage_isInTheOutcome_survivesARecovery_andEndsWithTheNextAttempt() {
    run();

    assertThat(task.runCommand(measuredFailure()).events()).hasSize(1);

    task.restart();
    assertThat(past()).returns(Tasks.USAGE, TaskReply.Past::usage);
    task.<TaskReply>runCommand(to -> new TaskCommand.Retry(Tasks.CAUSE.withCommand("retry"), to));
    assertThat(past()).returns(null, TaskReply.Past::usage);
  }

  @ParameterizedTest
  @EnumSource
  void hiddenInput_isStoredWithTheSuccess(HiddenInput hiddenInput) {
    run();

    var success = new RunnerReport.Succeeded(Tasks.TASK, 1, new byte[0], null, null, hiddenInput);

    assertThat(task.runCommand(new TaskCommand.FromRunner(success)).events())
        .map(event -> TaskCauses.hiddenInputIn(event.cause()))
        .containsExactly(Optional.of(hiddenInput));
  }

  @Test
  void success_withState_marksItsComponent_andRepeatsAMarkThatIsLost() {
    run(new RunnerReport.Succeeded(Tasks.TASK, 1, new byte[0], null, null, HiddenInput.STATE));

    assertThat(instances.receivers(KeyValueCommand.Put.class))
        .containsExactly("core:state-folders");
    instances.sent().forEach(sent -> sent.answer().completeExceptionally(new TimeoutException()));

    assertThat(instances.messages(KeyValueCommand.Put.class))
        .map(put -> put.key() + " " + put.expectedVersion())
        .containsExactly("text-search 0", "text-search 0");
  }

  @Test
  void description_ofATaskThatEndedBetweenAttempts_namesNoNode() {
    var _ = submit();
    task.runCommand(new TaskCommand.NodeEnded(1, 1, "lost", false));

    task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(Tasks.CAUSE, to));

    assertThat(past())
        .returns(1_000L, TaskReply.Past::submittedMs)
        .returns(null, TaskReply.Past::lastNode);
  }

  @Test
  void task_thatEndsWhileItAwaitsALease_staysToGiveItBack() {
    var _ = submit();

    task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(Tasks.CAUSE, to));

    shard.expectNoMessage(LONGER_THAN_IT_STAYS);
  }
}
