package io.mycelium.actors.task;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetView.NodeFacts;
import io.mycelium.actors.placement.NodeRoom;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.PromisedRoom.Amount;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Takes a task from a node without room to one that has it. No move counts as a loss or a retry,
 * and each places the next attempt in the same write.
 */
final class RoomMoves {
  /** The most moves in a row for disk space: a program may fill every disk that it gets. */
  static final int MAX_DISK_MOVES = 4;

  private RoomMoves() {}

  /** Repeats an attempt that has failed for lack of disk space, on the node with the most. */
  static Optional<List<TaskEvent>> afterFailure(
      TaskState.Running running, RunnerReport.Failed report, FleetView view) {
    TaskState.Order order = running.order();
    List<NodeId> tried = order.outOfRoomOn();
    if (!report.outOfRoom() || tried.size() >= MAX_DISK_MOVES || isMachine(running)) {
      return Optional.empty();
    }
    NodeRoom room = NodeRoom.of(order.body(), view);
    List<NodeId> roomiest =
        others(running, view)
            .filter(node -> !tried.contains(node.node()) && room.hasDisk(node))
            .sorted(Comparator.comparingLong(room::diskBytes).reversed())
            .map(NodeFacts::node)
            .toList();
    TaskEvent.AttemptFailed failed =
        new TaskEvent.AttemptFailed(
            running.attempt(),
            TaskDecisions.cut(report.reason()),
            order.retriesUsed(),
            Duration.ZERO,
            report.code(),
            null);
    return Steering.firstEligible(order, roomiest, view)
        .map(next -> andPlaced(running, TaskDecisions.withLog(failed, report.files()), next));
  }

  /** Moves an attempt whose load is refused by a node without room. No start was sent for it. */
  static List<TaskEvent> afterRefusal(TaskState.Placed placed, FleetView view) {
    NodeRoom room = NodeRoom.of(placed.order().body(), view);
    if (!isUnsteered(placed)
        || view.nodes().stream()
            .anyMatch(is -> is.node().equals(placed.node()) && room.canLoad(is))) {
      return List.of();
    }
    return among(placed, view, room::canLoad)
        .map(next -> moved(placed, "its node had no room to load it", next))
        .orElse(List.of());
  }

  /**
   * Moves an attempt from a node that runs its limit of versions; without another node it waits.
   *
   * @param overdue whether it has waited long enough to try an earlier node again
   */
  static List<TaskEvent> atVersionLimit(TaskState.Placed placed, boolean overdue, FleetView view) {
    TaskState.Order order = placed.order();
    FleetView rest = view.only(others(placed, view).toList());
    return Placement.of(order.task(), order.body(), rest, placed.losses().on())
                instanceof Placement.Here next
            && (overdue || !placed.losses().on().contains(next.node()))
        ? moved(placed, "its node runs its limit of versions", next)
        : List.of();
  }

  /** A node that could start at once an attempt which waits on its own for this amount. */
  static Optional<Placement.Here> target(
      TaskState.Running running, Amount wanted, Map<NodeId, Amount> promised, FleetView view) {
    // Only programs wait for memory, and they can't steer.
    if (wanted.memoryBytes() == 0 && (wanted.milliCpus() == 0 || !isUnsteered(running))) {
      return Optional.empty();
    }
    NodeRoom room = NodeRoom.of(running.order().body(), view);
    return among(
        running,
        view,
        node ->
            view.capabilities()
                    .offerOf(node.node())
                    .filter(is -> has(is, wanted, promised.getOrDefault(node.node(), Amount.NONE)))
                    .isPresent()
                && room.hasDisk(node));
  }

  private static boolean has(NodeOffer offer, Amount wanted, Amount promised) {
    Amount all = wanted.plus(promised);
    return (wanted.memoryBytes() == 0 || all.memoryBytes() <= offer.programBytes())
        && (wanted.milliCpus() == 0
            || all.milliCpus() <= offer.milliCpus() - offer.claimedMilliCpus());
  }

  /** The node has given a waiting attempt back. Without a target, the next one waits there anew. */
  static List<TaskEvent> givenBack(TaskState.Running running, Optional<Placement.Here> target) {
    return moved(
        running,
        "its node gave it back while it waited for room",
        target.orElse(
            new Placement.Here(running.node(), running.incarnation(), running.besides())));
  }

  /** Whether no earlier attempt has run, which could have chosen this node for its state. */
  private static boolean isUnsteered(TaskState.Attempting current) {
    return !isMachine(current)
        && current.attempt() == current.losses().unstarted() + 1
        && current.losses().unstarted() < TaskDecisions.MAX_UNSTARTED;
  }

  private static boolean isMachine(TaskState.Attempting current) {
    return current.order().body() instanceof NetworkTask.HostVirtualMachine;
  }

  private static Stream<NodeFacts> others(TaskState.Attempting current, FleetView view) {
    return view.nodes().stream().filter(is -> !is.node().equals(current.node()) && !is.drained());
  }

  private static Optional<Placement.Here> among(
      TaskState.Attempting current, FleetView view, Predicate<NodeFacts> hasRoom) {
    TaskState.Order order = current.order();
    FleetView roomy = view.only(others(current, view).filter(hasRoom).toList());
    return Placement.of(order.task(), order.body(), roomy, current.losses().on())
                instanceof Placement.Here next
            && !current.losses().on().contains(next.node())
        ? Optional.of(next)
        : Optional.empty();
  }

  private static List<TaskEvent> moved(TaskState.Attempting from, String why, Placement.Here next) {
    String reason = why + "; the attempt had not started, and does not count";
    return andPlaced(from, List.of(new TaskEvent.AttemptLost(from.attempt(), reason, true)), next);
  }

  private static List<TaskEvent> andPlaced(
      TaskState.Attempting from, List<TaskEvent> ended, Placement.Here next) {
    return Stream.concat(ended.stream(), Stream.of(TaskDecisions.placed(from.attempt() + 1, next)))
        .toList();
  }
}
