package io.mycelium.actors.task;

import static io.mycelium.actors.task.TaskDecisions.fold;
import static io.mycelium.actors.task.Tasks.GIB;
import static io.mycelium.actors.task.Tasks.TASK;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.PromisedRoom;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import io.mycelium.runtime.lifecycle.LeaseRequest;
import io.mycelium.runtime.lifecycle.LeaseVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoomMovesTest {
  private static final PromisedRoom.Amount ONE_GIB = new PromisedRoom.Amount(GIB, 0);

  /** Nodes with this many GiB for files, and as many for programs and processors. */
  private static FleetView withRoom(int... gibibytes) {
    FleetView view = Tasks.fleetOf(gibibytes.length);
    for (int i = 0; i < gibibytes.length; i++) {
      long bytes = gibibytes[i] * GIB;
      NodeDisk disk = new NodeDisk(bytes + 1_000, 100 * GIB, 1_000);
      view.capabilities()
          .putOffer(node(i + 1), new NodeOffer(List.of(), gibibytes[i] * 1_000, 0, disk, bytes));
    }
    return view;
  }

  private static TaskState.Placed onNodeOne(NetworkTask body) {
    var submitted = new TaskEvent.Submitted(TASK, body, BodyDigest.of(body), Tasks.CAUSE);
    return (TaskState.Placed)
        new TaskState.Absent()
            .after(submitted)
            .after(new TaskEvent.Placed(1, node(1), 1, List.of()));
  }

  private static TaskState.Running running(TaskState state) {
    TaskState.Placed placed = (TaskState.Placed) state;
    var lease = Tasks.lease(placed.attempt(), placed.node(), Tasks.SEARCH);
    return (TaskState.Running)
        placed.after(new TaskEvent.Running(placed.attempt(), List.of(lease)));
  }

  private static TaskState failed(TaskState placed, boolean outOfRoom, FleetView view) {
    TaskState.Running running = running(placed);
    var report = new RunnerReport.Failed(TASK, running.attempt(), "no", Tasks.FILES, outOfRoom);
    return fold(running, TaskDecisions.report(running, report, view));
  }

  private static List<NodeId> chosen(NetworkTask body, FleetView view) {
    return IntStream.range(0, 20)
        .mapToObj(i -> Placement.of(new TaskId("t" + i), body, view, Set.of()))
        .map(placement -> ((Placement.Here) placement).node())
        .distinct()
        .toList();
  }

  @Test
  void attempt_atTheLimitOfVersions_movesOrWaits_andLosesNoAttempt() {
    TaskState.Placed first = onNodeOne(Tasks.with("priority=0"));
    Duration limit = Duration.ofMinutes(10);
    long late = Duration.ofDays(1).toNanos();
    var asked = new LeaseRequest.Asked(Tasks.SEARCH, new LeaseHolder(TASK, 1));
    AttemptProgress memory = new AttemptProgress(1, 0);
    memory.versionLimit(
        new LeaseReply.Refused(asked, "full", true, LeaseVerdict.Kind.OTHER, true), 0);
    assertThat(memory.unprepared(first, limit, withRoom(1), late)).as("the only node").isEmpty();

    FleetView two = withRoom(1, 1);
    var second = (TaskState.Placed) fold(first, memory.unprepared(first, limit, two, 0));
    assertThat(second.node()).isEqualTo(node(2));
    assertThat(memory.unprepared(second, limit, two, 0)).as("both are full").isEmpty();
    var third = (TaskState.Placed) fold(second, memory.unprepared(second, limit, two, late));
    assertThat(third.node()).isEqualTo(node(1));
    assertThat(third.losses().counted()).isZero();

    memory.versionLimit(new LeaseReply.Preparing(asked, "loading", 0), late);
    assertThat(memory.unprepared(first, limit, two, late)).as("the load has just begun").isEmpty();
    assertThat(memory.unprepared(first, limit, two, 2 * late)).isNotEmpty();
  }

  @Test
  void placement_avoidsNodesWithoutDiskForTheTask_unlessNoOtherIsEligible() {
    NetworkTask large = Tasks.reading(new TaskFile("large", 2 * GIB, Digest.of(new byte[1])));

    assertThat(chosen(Tasks.search(), withRoom(0, 1, 0))).containsExactly(node(2));
    assertThat(chosen(large, withRoom(1, 2, 3))).containsExactly(node(3));
    assertThat(chosen(large, withRoom(0))).containsExactly(node(1));
  }

  @Test
  void placement_whileTheNodeWithDiskIsBusy_waitsForIt() {
    FleetView busy =
        withRoom(0, 1).with((node, _, _) -> new FleetView.Usage(0, false, node.equals(node(1))));

    assertThat(((Placement.Nowhere) Placement.of(TASK, Tasks.search(), busy, Set.of())).full())
        .containsExactly(node(2));
  }

  @Test
  void failure_outOfRoom_triesTheRoomiestNodesOnce_keepsTheLogs_andThenFails() {
    FleetView view = withRoom(9, 1, 0, 5);
    TaskState second = failed(onNodeOne(Tasks.search()), true, view);
    TaskState third = failed(second, true, view);

    assertThat(((TaskState.Placed) second).node()).isEqualTo(node(4));
    assertThat(((TaskState.Placed) third).node()).isEqualTo(node(2));
    assertThat(((TaskState.Placed) third).losses().counted()).isZero();
    assertThat(((TaskState.Placed) third).order().logs()).hasSize(2);
    assertThat(((TaskState.Ended) failed(third, true, view)).reason()).isEqualTo("no");
  }

  @Test
  void failure_outOfRoom_leavesTheRetry_andFillsFewDisks() {
    FleetView view = withRoom(1, 1, 1, 1, 1, 1, 1, 1);
    TaskState state = onNodeOne(Tasks.with("retries=1"));
    for (int i = 0; i < RoomMoves.MAX_DISK_MOVES; i++) {
      state = failed(state, true, view);
    }

    assertThat(((TaskState.Waiting) failed(state, true, view)).order().retriesUsed()).isOne();
    assertThat(failed(onNodeOne(Tasks.search()), false, view)).isInstanceOf(TaskState.Ended.class);
  }

  @Test
  void refusedLoad_movesOnlyFromANodeWithoutRoomToOneWithIt() {
    TaskState.Placed placed = onNodeOne(Tasks.search());

    assertThat(RoomMoves.afterRefusal(placed, withRoom(1, 1))).isEmpty();
    assertThat(RoomMoves.afterRefusal(placed, withRoom(0, 0))).isEmpty();
    var next = (TaskState.Placed) fold(placed, RoomMoves.afterRefusal(placed, withRoom(0, 1)));
    assertThat(next.node()).isEqualTo(node(2));
    assertThat(next.losses().counted()).isZero();
  }

  @Test
  void waitingAttempts_moveOnlyAsFarAsTheRoomGoes_untilThePromisesEnd() {
    TaskState.Running waits = running(onNodeOne(Tasks.search()));
    FleetView view = withRoom(9, 2);
    PromisedRoom room = new PromisedRoom();
    long later = PromisedRoom.LIFETIME.toNanos();

    assertThat(
            Stream.of("a", "b", "c", "a", "late")
                .map(
                    id ->
                        room.promise(
                                new TaskId(id),
                                ONE_GIB,
                                id.equals("late") ? later : 0,
                                others -> RoomMoves.target(waits, ONE_GIB, others, view))
                            .isPresent()))
        .containsExactly(true, true, false, true, true);
  }

  @Test
  void attempt_thatWaitsForCpus_movesToANodeThatHasThemFree() {
    TaskState.Running waits = running(onNodeOne(Tasks.with("cpus=2")));
    var two = new PromisedRoom.Amount(0, 2_000);

    assertThat(RoomMoves.target(waits, two, Map.of(), withRoom(2, 2))).isPresent();
    assertThat(RoomMoves.target(waits, two, Map.of(node(2), two), withRoom(2, 3))).isEmpty();
  }

  @Test
  void givenBack_withoutATarget_waitsOnItsNodeAgain() {
    TaskState.Running waits = running(onNodeOne(Tasks.search()));
    var next = (TaskState.Placed) fold(waits, RoomMoves.givenBack(waits, Optional.empty()));

    assertThat(next.node()).isEqualTo(node(1));
    assertThat(next.losses().counted()).isZero();
  }

  @Test
  void nodeLost_whileItsCardIsStillInTheView_doesNotPlaceThere() {
    TaskState.Running running = running(onNodeOne(Tasks.search()));

    assertThat(TaskDecisions.nodeLost(running, running.leases().getFirst(), "died", withRoom(1)))
        .containsExactly(new TaskEvent.AttemptLost(1, "died", false));
  }
}
