package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.TASK;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerCommand;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.actors.task.body.NetworkTask;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The release of a task's baseline is rolled back before the task has started. */
final class TaskRollbackTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final NetworkTask BODY =
      Tasks.search().withBaseline(new Baseline(Tasks.ONE, false, List.of(), Map.of()));

  private final FakeFleet fleet = new FakeFleet(Tasks.fleetOf(1));
  private final TestProbe<RunnerCommand> runner = ACTORS.createTestProbe(RunnerCommand.class);
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              TASK,
              new TaskPorts(
                  new RecordingEntities(),
                  fleet,
                  Tasks.queue(10),
                  InstantSource.fixed(Instant.EPOCH),
                  () -> 0,
                  TaskSettings.DEFAULTS,
                  _ -> {}),
              ACTORS.createTestProbe(ClusterSharding.ShardCommand.class).ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void submit() {
    task.clear();
    task.<TaskReply>runCommand(reply -> new TaskCommand.Submit(BODY, Tasks.CAUSE, reply));
  }

  @Test
  void task_isNotPlaced_unlessItHasNoBaseline() {
    assertThat(Placement.of(TASK, BODY, Tasks.rolledBack(), Set.of()))
        .isInstanceOf(Placement.Nowhere.class);
    assertThat(Placement.of(TASK, Tasks.search(), Tasks.rolledBack(), Set.of()))
        .isInstanceOf(Placement.Here.class);
  }

  @Test
  void placedTask_doesNotStart_andFailsOnceTheRulesAreYoungerThanItsWait() {
    fleet.set(Tasks.rolledBack());
    grant();

    TaskState.Waiting waiting = (TaskState.Waiting) task.getState().state();
    FleetView.ReleaseView view = fleet.current().releases();
    assertThat(TaskDecisions.withdrawn(waiting, Duration.ZERO, view)).isEmpty();
    assertThat(TaskDecisions.withdrawn(waiting, Duration.ofMinutes(1), view).orElseThrow())
        .isInstanceOfSatisfying(
            TaskEvent.Failed.class,
            failed -> assertThat(failed.reason()).contains("1.0.0 is rolled back", "job retry"));
  }

  @Test
  void attempt_thatWaitsOnItsNode_isAskedBack() {
    grant();
    var _ = runner.expectMessageClass(RunnerCommand.Start.class);
    task.runCommand(
        new TaskCommand.FromRunner(new RunnerReport.Progress(TASK, 1, 0, "", "", true)));
    task.runCommand(new TaskCommand.Tick());
    assertThat(runner.expectMessageClass(RunnerCommand.Watch.class).giveBack()).isFalse();

    fleet.set(Tasks.rolledBack());
    task.runCommand(new TaskCommand.Tick());

    assertThat(runner.expectMessageClass(RunnerCommand.Watch.class).giveBack()).isTrue();
  }

  private void grant() {
    task.runCommand(
        new TaskCommand.FromInstance(
            new LeaseReply.Granted(Tasks.lease(1, Tasks.node(1), Tasks.SEARCH), runner.ref())));
  }
}
