package io.mycelium.actors.task;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.Placement;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.stream.Stream;

/** Takes a task off a node that is being drained. */
final class TaskMoves {
  static final String MOVED = "moved off a drained node; the attempt does not count";

  private TaskMoves() {}

  /**
   * Ends the attempt on a node, which does not count as a loss. Nothing happens unless another node
   * could run the task, and so the request may be repeated until the drain is known here. The wait
   * for a paused attempt ends in any case, unless a user has bound the task to the node.
   */
  static List<TaskEvent> move(TaskState state, NodeId from, FleetView view) {
    if (!(state instanceof TaskState.Attempting current)
        || !current.node().equals(from)
        || (current instanceof TaskState.Running running && running.cancelling())) {
      return List.of();
    }
    TaskEvent moved = new TaskEvent.AttemptLost(current.attempt(), MOVED, true, true);
    if (state instanceof TaskState.Paused paused) {
      return isBound(paused.order()) ? List.of() : List.of(moved);
    }
    // An unreachable node can't be told to stop, so its attempt must wait for the node's removal.
    if (view.nodes().stream().anyMatch(node -> node.node().equals(from) && !node.reachable())) {
      return List.of();
    }

    FleetView others = view.without(from, current.incarnation());
    if (!(state.after(moved) instanceof TaskState.Waiting waiting)
        || !(TaskDecisions.placement(waiting, others.with(FleetView.Load.NONE))
            instanceof Placement.Here next)
        || next.node().equals(from)) {
      return List.of();
    }
    return Stream.concat(Stream.of(moved), TaskDecisions.place(waiting, others).stream()).toList();
  }

  /** Whether a task can run on one node only, and no service or resident would replace it. */
  static boolean isBound(TaskState.Order order) {
    return order.body().work().requirements().node() != null
        && !(order.origin() instanceof TaskOrigin.Endless);
  }
}
