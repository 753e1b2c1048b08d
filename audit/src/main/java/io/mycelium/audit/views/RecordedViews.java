package io.mycelium.audit.views;

import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.instance.ComponentDescription;
import io.mycelium.actors.node.NodeState;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.actors.task.TaskState;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.runtime.lifecycle.Attempts;
import io.mycelium.runtime.lifecycle.ComponentState;
import io.mycelium.runtime.lifecycle.InstanceId;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Shows replayed states as {@code get} shows live ones, without the facts that are not stored. */
public final class RecordedViews {
  private RecordedViews() {}

  /** A node; it counts as reachable until its loss is recorded. */
  public static Resource node(NodeId id, FleetState.Node node, NodeState state) {
    FleetReply.NodeLine line =
        new FleetReply.NodeLine(
            id,
            node.incarnation(),
            node.kind(),
            node.term(),
            node.standing(),
            node.memberUid() == FleetState.WORKER_UID);
    Resource shown = NodeFactsView.of(line, state, null, true, NodeFactsView.Source.LOG);
    return state.stopped().contains(node.incarnation()) && !shown.text("state").equals("lost")
        ? shown.with(new NodeFacts.Stopped(true))
        : shown;
  }

  /** An instance. */
  public static Resource instance(InstanceId id, ComponentState state) {
    return instance(id, state, state.leases().size());
  }

  /** An instance whose leases were removed from its state. */
  public static Resource instance(InstanceId id, ComponentState state, int leases) {
    return InstanceView.of(
        new ComponentDescription(id.node(), id.component(), true, 0, state, List.of(), Map.of()),
        false,
        leases);
  }

  /**
   * A task.
   *
   * @param node the node of its current or final attempt; empty while it waits for one
   * @param lostBecause why its last attempt was lost, if it waits for the next
   */
  public static Resource task(TaskState.Known state, String node, String lostBecause) {
    return TaskView.of(described(state, lostBecause), node);
  }

  /** A task as its entity would describe it, with the content as it is stored. */
  @SuppressWarnings("NullAway") // NullAway misses the annotation of the nullable result array.
  public static TaskReply.Description described(TaskState.Known state, String lostBecause) {
    TaskState.Ended ended = state instanceof TaskState.Ended end ? end : null;
    TaskReply.Phase phase =
        switch (state) {
          case TaskState.Waiting _ -> TaskReply.Phase.SUBMITTED;
          case TaskState.Placed _ -> TaskReply.Phase.PLACED;
          case TaskState.Paused _ -> TaskReply.Phase.RUNNING;
          case TaskState.Running running ->
              running.cancelling() ? TaskReply.Phase.CANCELLING : TaskReply.Phase.RUNNING;
          case TaskState.Ended end -> TaskReply.Phase.valueOf(end.outcome().name());
        };
    return new TaskReply.Description(
            state.order().task(),
            state.order().body(),
            phase,
            state.attempt(),
            null,
            ended == null ? lostBecause : ended.reason(),
            phase == TaskReply.Phase.SUCCEEDED ? 1 : 0,
            List.of(),
            ended == null ? null : ended.result())
        .with(state, "", null);
  }

  /** A task with the facts of its summary, after {@code decrypt}. */
  public static Resource task(
      TaskState.Known state, TaskLine line, UnaryOperator<TaskReply.Description> decrypt) {
    // Only the state keeps the encrypted message of a failure.
    TaskEvent.AttemptFailed failure = state.order().failure();
    String lostBecause =
        failure != null && failure.attempt() == state.attempt() ? failure.reason() : line.reason();
    return TaskView.of(decrypt.apply(described(state, lostBecause)), line);
  }

  /** Leaves out the fields that no view shows, which are most of a busy instance's state. */
  public static ComponentState withoutAttempts(ComponentState state, boolean withLeases) {
    return new ComponentState(
        state.incarnation(),
        state.lost(),
        state.generation(),
        state.bundles(),
        state.slots(),
        withLeases ? state.leases() : List.of(),
        Attempts.NONE,
        withLeases ? state.voided() : List.of(),
        List.of(),
        state.conducts(),
        state.deferrals());
  }
}
