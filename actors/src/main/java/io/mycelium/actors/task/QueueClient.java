package io.mycelium.actors.task;

import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.placement.BaselineRules;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.actors.placement.Placement;
import io.mycelium.actors.placement.PromisedRoom;
import io.mycelium.actors.task.TaskDecisions.Submission;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link TaskQueue} of the node up to date with one task. */
final class QueueClient {
  private final TaskId task;
  private final TaskQueue queue;
  private final FleetViews fleet;
  private final Runnable wake;
  private boolean askedForHolders;

  /** The bytes of the task's inputs on each node; null until they have answered. */
  private volatile @Nullable Map<NodeId, Long> held;

  /** {@code wake} is called on any thread when there is room for the waiting task. */
  QueueClient(TaskId task, TaskPorts ports, Runnable wake) {
    this.task = task;
    this.queue = ports.queue();
    this.fleet = ports.fleet();
    this.wake = wake;
  }

  /** The fleet with the load on its nodes. */
  FleetView view() {
    FleetView.Load load =
        (node, component, milliCpus) -> queue.usage(task, demand(node, component, milliCpus));
    Map<NodeId, Long> bytes = held;
    return fleet
        .current()
        .with(
            bytes == null
                ? load
                : (node, component, milliCpus) ->
                    load.on(node, component, milliCpus).having(bytes.getOrDefault(node, 0L)));
  }

  /** Whether placement knows the holders of the inputs; if not, the task is woken when it does. */
  boolean knowsHolders(TaskState.Waiting waiting) {
    Work work = waiting.order().body().work();
    if (!askedForHolders && Placement.weighsInputs(work)) {
      askedForHolders = true;
      var _ =
          fleet
              .holders(TaskFile.contents(work.files()))
              .exceptionally(_ -> Map.of())
              .thenAccept(
                  bytes -> {
                    held = bytes;
                    wake.run();
                  });
    }
    return !askedForHolders || held != null;
  }

  /** Refuses a submission or retry that would have to wait in a full queue. */
  Submission admitted(TaskState state, Submission submission) {
    if (submission instanceof Submission.New(var events)
        && TaskDecisions.fold(state, events) instanceof TaskState.Waiting waiting) {
      return queue
          .refusal(waiting.order().lane(), inputBytes(waiting), waiting.isDeferred())
          .map(this::refused)
          .orElse(submission);
    }
    return submission;
  }

  private Submission refused(String limit) {
    return new Submission.Refused(
        TaskReply.Reason.QUEUE_FULL,
        "task %s would have to wait, and the queue is full: %s; try again later or raise the limit"
            .formatted(task, limit));
  }

  /** Records the state; call it before the write, so that the next task of a burst sees it. */
  void track(TaskState state) {
    switch (state) {
      case TaskState.Waiting waiting -> awaitRoom(waiting, List.of(), 0);
      case TaskState.Attempting current -> queue.placed(task, demand(current, current.node()));
      case TaskState.Absent _, TaskState.Ended _ -> leave();
    }
  }

  /** Waits for room on one of these nodes, as a task that has been ready since this time. */
  void awaitRoom(TaskState.Waiting waiting, List<NodeId> nodes, long sinceMs) {
    List<TaskQueue.Demand> full = nodes.stream().map(node -> demand(waiting, node)).toList();
    queue.waits(
        task,
        new TaskQueue.Waiter(
            inputBytes(waiting),
            waiting.order().options(),
            waiting.order().lane(),
            sinceMs,
            full,
            wake));
  }

  /** A node for an attempt that waits on its own; other tasks count that room as taken. */
  Optional<Placement.Here> roomElsewhere(
      TaskState.Running running, AttemptProgress memory, long nowNanos) {
    if (running.cancelling() || !memory.isQueued()) {
      return Optional.empty();
    }
    PromisedRoom.Amount wanted =
        new PromisedRoom.Amount(memory.awaitedBytes(), running.order().options().milliCpus());
    FleetView view = view();
    return queue
        .promised()
        .promise(task, wanted, nowNanos, others -> RoomMoves.target(running, wanted, others, view));
  }

  /** Whether the node is to give back an attempt that has yet to start. */
  boolean wantsBack(TaskState.Running running, AttemptProgress memory, long nowNanos) {
    return (memory.isQueued()
            && BaselineRules.objection(running.order().body(), running.node(), view().releases())
                .isPresent())
        || roomElsewhere(running, memory, nowNanos).isPresent();
  }

  /** The tasks that this one waits behind for processors, in words. */
  List<String> blockers() {
    return queue.blockers(task);
  }

  /** Gives up the task's place. */
  void leave() {
    queue.remove(task);
  }

  private TaskQueue.Demand demand(TaskState.Known state, NodeId node) {
    return demand(
        node,
        state.order().body().loads().getFirst().component(),
        state.order().options().milliCpus());
  }

  private TaskQueue.Demand demand(NodeId node, ComponentId component, int milliCpus) {
    return milliCpus == 0
        ? new TaskQueue.Demand(new TaskQueue.PoolId(node, component), 0, 0)
        : new TaskQueue.Demand(
            new TaskQueue.PoolId(node, null),
            milliCpus,
            fleet.current().capabilities().offerOf(node).map(NodeOffer::milliCpus).orElse(0));
  }

  private static int inputBytes(TaskState.Known state) {
    return state.order().body().work().input().length;
  }
}
