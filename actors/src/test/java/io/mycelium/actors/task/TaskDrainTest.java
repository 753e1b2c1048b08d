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
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A task is placed on a node whose drain has not been gossiped yet. */
class TaskDrainTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();

  private final AtomicLong nanos = new AtomicLong();
  private final FakeFleet fleet = new FakeFleet(fleetOf(1));
  private final TaskPorts ports =
      new TaskPorts(
          new RecordingEntities(),
          fleet,
          Tasks.queue(10),
          InstantSource.fixed(Instant.EPOCH),
          nanos::get,
          TaskSettings.DEFAULTS,
          _ -> {});
  private final EventSourcedBehaviorTestKit<TaskCommand, Envelope, Audited<TaskState>> task =
      AuditedKit.run(
          ACTORS,
          TaskActor.create(
              TASK, ports, ACTORS.createTestProbe(ClusterSharding.ShardCommand.class).ref()));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void submit() {
    task.clear();
    task.<TaskReply>runCommand(reply -> new TaskCommand.Submit(Tasks.search(), CAUSE, reply));
  }

  private TaskState.Placed placed() {
    return (TaskState.Placed) task.getState().state();
  }

  private void refuseAndPlaceAgain() {
    var asked = new LeaseRequest.Asked(SEARCH, new LeaseHolder(TASK, placed().attempt()));
    task.runCommand(
        new TaskCommand.FromInstance(
            new LeaseReply.Refused(asked, "drained", false, LeaseVerdict.Kind.DRAINED)));
    task.runCommand(new TaskCommand.TryPlace());
    assertThat(task.getState().state()).as("in the backoff").isInstanceOf(TaskState.Waiting.class);
    nanos.addAndGet(TaskDecisions.MAX_BACKOFF.toNanos());
    task.runCommand(new TaskCommand.TryPlace());
  }

  @Test
  void refusals_beyondTheLimitOfAttempts_doNotCount_andTheNodeStaysUsable() {
    for (int i = 0; i <= TaskDecisions.MAX_ATTEMPTS; i++) {
      refuseAndPlaceAgain();
    }
    task.restart();

    assertThat(placed().node()).isEqualTo(Tasks.node(1));
    assertThat(placed().losses().counted()).isZero();
  }

  @Test
  void nextAttempt_goesElsewhere_andIsNotSuspectedWhenThatNodeDies() {
    fleet.set(fleetOf(2));
    refuseAndPlaceAgain();
    assertThat(placed().node()).isEqualTo(Tasks.node(2));

    var lease = Tasks.lease(2, Tasks.node(2), SEARCH);
    TaskState running = placed().after(new TaskEvent.Running(2, List.of(lease)));
    assertThat(TaskDecisions.nodeLost(running, lease, "died", fleetOf(0)))
        .containsExactly(new TaskEvent.AttemptLost(2, "died", false));
  }

  @Test
  void movedTask_whenItsNewNodeDies_returnsToTheResumedOne() {
    var first = Tasks.lease(1, Tasks.node(1), SEARCH);
    TaskState state = placed().after(new TaskEvent.Running(1, List.of(first)));
    state = TaskDecisions.fold(state, TaskMoves.move(state, Tasks.node(1), fleetOf(2)));

    assertThat(TaskDecisions.lostAndPlaced(state, 2, "died", fleetOf(1)))
        .endsWith(new TaskEvent.Placed(3, Tasks.node(1), 1, List.of()));
  }

  @Test
  void taskThatKeepsData_goesToADrainedNode_onlyIfBoundToItOrAllAreDrained() {
    FleetView.NodeFacts up = Tasks.facts(Tasks.node(1));
    var drained =
        new FleetView.NodeFacts(
            Tasks.node(2), 1, up.kind(), up.zone(), up.capacity(), _ -> true, true, true);
    Work bound = Tasks.demanding(new Work.Requirements(0, null, drained.node()));
    Placement there = new Placement.Here(drained.node(), 1, List.of());

    assertThat(place(Tasks.KEEPER, bound, up, drained)).isEqualTo(there);
    assertThat(place(Tasks.KEEPER, Tasks.work("list"), drained)).isEqualTo(there);
    assertThat(place(Tasks.KEEPER, Tasks.work("list"), up, drained))
        .isEqualTo(new Placement.Here(up.node(), 1, List.of()));
    assertThat(place(SEARCH, bound, up, drained)).isInstanceOf(Placement.Nowhere.class);
  }

  private static Placement place(ComponentId component, Work work, FleetView.NodeFacts... nodes) {
    var body = new NetworkTask.RunComponent(component, VersionRange.ANY, work);
    return Placement.of(TASK, body, Tasks.fleet(List.of(nodes), component), Set.of());
  }
}
