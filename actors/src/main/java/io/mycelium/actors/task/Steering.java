package io.mycelium.actors.task;

import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lets an attempt that keeps its state on certain nodes choose the node of the next attempt. */
final class Steering {
  private Steering() {}

  /** Nothing happens unless the sender runs the current attempt, so a request may be repeated. */
  static List<TaskEvent> steer(TaskState state, TaskCommand.Steer steer, FleetView view) {
    return steer.now()
        ? move(state, steer.component(), steer.attempt(), steer.nodes(), view)
        : prefer(state, steer.component(), steer.attempt(), steer.nodes());
  }

  static List<TaskEvent> prefer(
      TaskState state, ComponentId sender, long attempt, List<NodeId> nodes) {
    return orderRunBy(state, sender, attempt)
        .filter(order -> !order.preferred().equals(nodes))
        .map(_ -> List.<TaskEvent>of(new TaskEvent.Preferred(attempt, nodes)))
        .orElse(List.of());
  }

  static List<TaskEvent> move(
      TaskState state, ComponentId sender, long attempt, List<NodeId> nodes, FleetView view) {
    String reason = "moved by %s; the attempt does not count".formatted(sender);
    TaskEvent ended = new TaskEvent.AttemptLost(attempt, reason, true);
    return orderRunBy(state, sender, attempt)
        .flatMap(order -> firstEligible(order, nodes, view))
        .map(here -> List.of(ended, TaskDecisions.placed(attempt + 1, here)))
        .orElse(List.of());
  }

  private static Optional<TaskState.Order> orderRunBy(
      TaskState state, ComponentId sender, long attempt) {
    return state instanceof TaskState.Running running
            && running.attempt() == attempt
            && !running.cancelling()
            && running.needs().getFirst().component().equals(sender)
        ? Optional.of(running.order())
        : Optional.empty();
  }

  /** The first of the nodes that can run the task, whatever its load and earlier losses. */
  static Optional<Placement.Here> firstEligible(
      TaskState.Order order, List<NodeId> nodes, FleetView view) {
    for (NodeId node : nodes) {
      List<FleetView.NodeFacts> facts =
          view.nodes().stream().filter(each -> each.node().equals(node)).toList();
      FleetView only =
          new FleetView(facts, view.releases(), FleetView.Load.NONE, view.capabilities());
      if (Placement.of(order.task(), order.body(), only, Set.of()) instanceof Placement.Here here) {
        return Optional.of(here);
      }
    }
    return Optional.empty();
  }
}
