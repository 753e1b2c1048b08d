package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskMovesTest {
  private static FleetView only(int number) {
    return Tasks.fleet(List.of(Tasks.facts(node(number))), Tasks.SEARCH);
  }

  private static TaskState onNodeOne() {
    TaskState absent = new TaskState.Absent();
    var submission = TaskDecisions.submit(absent, Tasks.TASK, Tasks.search(), Tasks.CAUSE, only(1));
    return TaskDecisions.fold(absent, ((TaskDecisions.Submission.New) submission).events());
  }

  @Test
  void move_anyNumberOfTimes_placesTheTaskElsewhereAndCountsNoLoss() {
    TaskState state = onNodeOne();
    for (int from = 1; from < 10; from++) {
      state = TaskDecisions.fold(state, TaskMoves.move(state, node(from), only(from + 1)));
    }

    TaskState.Placed placed = (TaskState.Placed) state;
    assertThat(placed.node()).isEqualTo(node(10));
    assertThat(placed.losses().counted()).isZero();
  }

  @Test
  void move_offAnUnreachableNode_changesNothing() {
    FleetView.NodeFacts up = Tasks.facts(node(1));
    var cutOff =
        new FleetView.NodeFacts(
            node(1), 1, up.kind(), up.zone(), up.capacity(), up.holdings(), false, true);
    FleetView view = Tasks.fleet(List.of(cutOff, Tasks.facts(node(2))), Tasks.SEARCH);

    assertThat(TaskMoves.move(onNodeOne(), node(1), view)).isEmpty();
  }

  @Test
  void move_withoutAnotherNode_orFromAnotherNode_changesNothing() {
    assertThat(TaskMoves.move(onNodeOne(), node(1), only(1))).isEmpty();
    assertThat(TaskMoves.move(onNodeOne(), node(1), Tasks.fleet(List.of(), Tasks.SEARCH)))
        .isEmpty();
    assertThat(TaskMoves.move(onNodeOne(), node(2), only(3))).isEmpty();
  }
}
