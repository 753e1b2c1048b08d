package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.fleetOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The first attempt runs, and the second is about to. */
class EarlierAttemptsTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final AtomicLong nanos = new AtomicLong();
  private final FakeFleet fleet = new FakeFleet(fleetOf(2));
  private final RecordingEntities instances = new RecordingEntities();
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              TASK,
              new TaskPorts(
                  instances,
                  fleet,
                  Tasks.queue(10),
                  InstantSource.fixed(Instant.EPOCH),
                  nanos::get,
                  TaskSettings.DEFAULTS,
                  _ -> {}),
              ACTORS.createTestProbe(ClusterSharding.ShardCommand.class).ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void run() {
    task.clear();
    task.<TaskReply>runCommand(to -> new TaskCommand.Submit(Tasks.search(), CAUSE, to));
    assertThat(runsAfterAGrant()).isTrue();
  }

  private Lease lease() {
    TaskState.Attempting current = (TaskState.Attempting) task.getState().state();
    return Tasks.lease(current.attempt(), current.node(), SEARCH);
  }

  private boolean runsAfterAGrant() {
    LeaseReply grant =
        new LeaseReply.Granted(lease(), ACTORS.createTestProbe(RunnerCommand.class).ref());
    return task.runCommand(new TaskCommand.FromInstance(grant)).state().state()
        instanceof TaskState.Running;
  }

  private void report(RunnerReport report) {
    task.runCommand(new TaskCommand.FromRunner(report));
  }

  @Test
  void movedAttempt_holdsTheNextBackUntilItHasStopped_alsoAfterARecovery() {
    Lease first = lease();
    task.<TaskReply>runCommand(to -> new TaskCommand.Move(first.node(), CAUSE, to));
    task.restart();

    report(new RunnerReport.Progress(TASK, 1, 0.5, ""));
    assertThat(runsAfterAGrant()).isFalse();
    assertThat(instances.messages(ComponentCommand.StopAttempt.class))
        .extracting(ComponentCommand.StopAttempt::lease)
        .containsOnly(first);
    assertThat(
            (TaskReply.Description) task.<TaskReply>runCommand(TaskCommand.Describe::new).reply())
        .returns("waits for attempt 1 to stop", TaskReply.Description::detail);

    instances.clear();
    report(new RunnerReport.Cancelled(TASK, 1));
    assertThat(instances.messages(ComponentCommand.Acquire.class)).isNotEmpty();
    assertThat(runsAfterAGrant()).isTrue();
  }

  @Test
  void code_isStored() {
    RunnerReport failed = new RunnerReport.Failed(TASK, 1, "other words", null, false, "trapped");

    task.runCommand(new TaskCommand.FromRunner(failed));
    task.restart();

    TaskReply reply = task.<TaskReply>runCommand(TaskCommand.Describe::new).reply();
    assertThat(TaskFailure.of((TaskReply.Description) reply))
        .contains(new TaskFailure("trapped", "other words"));
  }

  @Test
  void attempt_thatNeverConfirmsItsEnd_holdsTheNextBackUpToTheLimit() {
    task.runCommand(new TaskCommand.LeaseLost(lease(), "expired"));
    assertThat(runsAfterAGrant()).isFalse();

    nanos.addAndGet(EarlierAttempts.STOP_LIMIT.toNanos() - 1);
    assertThat(runsAfterAGrant()).isFalse();
    nanos.incrementAndGet();
    assertThat(runsAfterAGrant()).isTrue();
  }

  @Test
  void failedAttempt_holdsNoRetryBack_afterARecovery() {
    report(new RunnerReport.Failed(TASK, 1, "boom"));
    task.restart();
    task.<TaskReply>runCommand(to -> new TaskCommand.Retry(CAUSE.withCommand("retry"), to));

    assertThat(runsAfterAGrant()).isTrue();
  }

  @Test
  void report_ofAWorker_countsOnlyFromTheNodeOfItsAttempt() {
    Lease first = lease();
    task.<TaskReply>runCommand(to -> new TaskCommand.Move(first.node(), CAUSE, to));
    task.runCommand(
        new TaskCommand.FromWorker(lease().node(), new RunnerReport.Cancelled(TASK, 1)));
    assertThat(runsAfterAGrant()).isFalse();
    task.runCommand(new TaskCommand.FromWorker(first.node(), new RunnerReport.Cancelled(TASK, 1)));
    assertThat(runsAfterAGrant()).isTrue();

    RunnerReport success = new RunnerReport.Succeeded(TASK, 2, new byte[0]);
    assertThat(task.runCommand(new TaskCommand.FromWorker(first.node(), success)).events())
        .isEmpty();
    assertThat(task.runCommand(new TaskCommand.FromWorker(lease().node(), success)).state().state())
        .isInstanceOf(TaskState.Ended.class);
  }
}
