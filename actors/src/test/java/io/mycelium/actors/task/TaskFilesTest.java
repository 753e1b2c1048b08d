package io.mycelium.actors.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.RecordingEntities;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TaskFilesTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final long LARGE = 8 << 20;

  private final RecordingEntities instances = new RecordingEntities();
  private final FakeFleet fleet = new FakeFleet(Tasks.fleetOf(9));
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              Tasks.TASK,
              new TaskPorts(
                  instances,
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
  void clear() {
    task.clear();
  }

  private TaskReply submit(NetworkTask body) {
    return task.<TaskReply>runCommand(to -> new TaskCommand.Submit(body, Tasks.CAUSE, to)).reply();
  }

  private List<Envelope> keepLog(long attempt) {
    return keep(attempt, Tasks.LOG);
  }

  private List<Envelope> keep(long attempt, TaskFile file) {
    return task.<TaskReply>runCommand(to -> new TaskCommand.KeepLog(attempt, file, to)).events();
  }

  @Test
  void task_withLargeInputs_goesToTheNodeThatHasThem() {
    NetworkTask body = Tasks.reading(new TaskFile("large", LARGE, Tasks.BOOK.digest()));
    NodeId usual =
        ((Placement.Here) Placement.of(Tasks.TASK, body, fleet.current(), Set.of())).node();
    NodeId holder = Tasks.node(usual.equals(Tasks.node(1)) ? 2 : 1);

    assertThat(submit(body))
        .isEqualTo(new TaskReply.Accepted(Tasks.TASK, TaskReply.Phase.SUBMITTED, 0));
    fleet.holders.complete(Map.of(holder, LARGE));

    Awaitility.await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () ->
                assertThat(task.getState().state())
                    .isInstanceOfSatisfying(
                        TaskState.Placed.class,
                        placed -> assertThat(placed.node()).isEqualTo(holder)));
  }

  @Test
  void keepStdout_isStoredOnce_andLeavesTheLogAsTheLastEvent() {
    TaskFile stdout = new TaskFile(KeptFiles.STDOUT, 1, Tasks.BOOK.digest());
    var _ = submit(Tasks.reading(Tasks.BOOK));
    var _ = task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(Tasks.CAUSE, to));
    assertThat(keep(1, stdout)).as("before the log").isEmpty();
    assertThat(keepLog(1)).hasSize(1);

    assertThat(keep(1, stdout)).hasSize(2);

    assertThat(keep(1, stdout)).isEmpty();
    assertThat(((TaskState.Known) task.restart().state().state()).order().logs())
        .containsExactly(new TaskEvent.LogKept(1, stdout), new TaskEvent.LogKept(1, Tasks.LOG));
  }

  @Test
  void keepLog_isStoredOnce_andOnlyAfterTheAttempt() {
    assertThat(keepLog(1)).as("of an unknown task").isEmpty();
    var _ = submit(Tasks.reading(Tasks.BOOK));
    assertThat(keepLog(1)).as("of the current attempt").isEmpty();
    var _ = task.<TaskReply>runCommand(to -> new TaskCommand.Cancel(Tasks.CAUSE, to));

    assertThat(keepLog(1)).hasSize(1);
    assertThat(keepLog(1)).isEmpty();
    assertThat(keepLog(2)).isEmpty();
    assertThat(task.restart().state().state())
        .isInstanceOfSatisfying(
            TaskState.Ended.class,
            ended ->
                assertThat(ended.order().logs())
                    .containsExactly(new TaskEvent.LogKept(1, Tasks.LOG)));
  }
}
