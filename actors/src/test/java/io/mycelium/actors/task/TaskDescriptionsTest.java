package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.Placement.NotHere;
import io.mycelium.api.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TaskDescriptionsTest {
  private final NotHere full = new NotHere(node(1), "free disk is 0 bytes");
  private final List<NotHere> both = List.of(full, new NotHere(node(2), "any words"));
  private final FleetView view = Tasks.fleet(List.of(Tasks.facts(node(1)), unreachable(node(2))));

  private static NodeFacts unreachable(NodeId node) {
    NodeFacts is = Tasks.facts(node);
    return new NodeFacts(
        node, 1, is.kind(), is.zone(), is.capacity(), is.holdings(), false, false, false);
  }

  @Test
  void cause_ofABoundTask_isThatOfItsNode() {
    assertThat(TaskDescriptions.cause(node(1), both, view)).endsWith(": free disk is 0 bytes");
    assertThat(TaskDescriptions.cause(node(2), both, view)).contains("has left the fleet, cancel");
    assertThat(TaskDescriptions.cause(node(3), both, view)).contains("has left the fleet, cancel");
  }

  @Test
  void cause_ofAnotherTask_isNamedIfAllNodesShareIt() {
    assertThat(TaskDescriptions.cause(null, List.of(full), view))
        .isEqualTo(": free disk is 0 bytes");
    assertThat(TaskDescriptions.cause(null, both, view)).isEmpty();
  }
}
