package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SteeringTest {
  private static final ComponentId MANAGER = new ComponentId("vm-manager");

  private static FleetView fleet(int... nodes) {
    return Tasks.fleet(
        IntStream.of(nodes).mapToObj(number -> Tasks.facts(node(number))).toList(),
        MANAGER,
        new ComponentId("distributed-ram"));
  }

  private static TaskState.Running running(TaskState state) {
    TaskState.Placed placed = (TaskState.Placed) state;
    var leases = List.of(Tasks.lease(placed.attempt(), placed.node(), MANAGER));
    return (TaskState.Running) state.after(new TaskEvent.Running(placed.attempt(), leases));
  }

  private static TaskState.Running onNodeOne() {
    TaskState absent = new TaskState.Absent();
    var submitted =
        TaskDecisions.submit(absent, Tasks.TASK, Tasks.machine(), Tasks.CAUSE, fleet(1));
    return running(TaskDecisions.fold(absent, ((TaskDecisions.Submission.New) submitted).events()));
  }

  private static TaskState.Running preferring(TaskState.Running state, NodeId... nodes) {
    return (TaskState.Running)
        TaskDecisions.fold(state, Steering.prefer(state, MANAGER, state.attempt(), List.of(nodes)));
  }

  private static TaskState.Running afterNodeLoss(TaskState.Running state, FleetView view) {
    var events = TaskDecisions.nodeLost(state, state.leases().getFirst(), "died", view);
    return running(TaskDecisions.fold(state, events));
  }

  @Test
  void nodeLost_withPreferredNodes_placesOnTheFirstEligibleOne_evenIfItLostAnAttempt() {
    TaskState.Running second =
        afterNodeLoss(preferring(onNodeOne(), node(9), node(3), node(2)), fleet(2, 3, 4));
    TaskState.Running third = afterNodeLoss(preferring(second, node(1)), fleet(1, 2, 4));

    assertThat(second.node()).isEqualTo(node(3));
    assertThat(third.node()).isEqualTo(node(1));
    assertThat(third.losses().suspicion()).as("a machine keeps its tier").isEmpty();
  }

  @Test
  void preferredNode_thatLosesTheAttempt_isNotTriedAgain() {
    TaskState.Running second = afterNodeLoss(preferring(onNodeOne(), node(3)), fleet(2, 3));

    assertThat(afterNodeLoss(second, fleet(2, 3)).node()).isEqualTo(node(2));
  }

  @Test
  void move_toAnEligibleNode_startsTheNextAttemptThere_andCountsNoLoss() {
    for (int to = 1; to <= 3; to++) {
      var events = Steering.move(onNodeOne(), MANAGER, 1, List.of(node(to)), fleet(1, 2, 3));

      TaskState.Running next = running(TaskDecisions.fold(onNodeOne(), events));
      assertThat(next.node()).isEqualTo(node(to));
      assertThat(next.attempt()).isEqualTo(2);
      assertThat(next.losses().counted()).isZero();
    }
  }

  @Test
  void steering_byAnotherComponentOrAttempt_orToAnUnknownNode_changesNothing() {
    List<NodeId> two = List.of(node(2));

    assertThat(Steering.move(onNodeOne(), SEARCH, 1, two, fleet(1, 2))).isEmpty();
    assertThat(Steering.prefer(onNodeOne(), MANAGER, 2, two)).isEmpty();
    assertThat(Steering.move(onNodeOne(), MANAGER, 1, two, fleet(1, 3))).isEmpty();
  }
}
