package io.mycelium.actors.task;

import static io.mycelium.actors.task.Tasks.CAUSE;
import static io.mycelium.actors.task.Tasks.SEARCH;
import static io.mycelium.actors.task.Tasks.TASK;

import io.mycelium.actors.instance.RunnerReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.task.body.BodyDigest;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** One task with its events, without its actor. */
final class TaskModel {
  /** A fleet without nodes, so that a decision places no further attempt. */
  static final FleetView NOBODY = Tasks.fleetOf(0);

  final List<TaskEvent> events = new ArrayList<>();
  TaskState state = new TaskState.Absent();

  static TaskModel submitted(NetworkTask body) {
    return new TaskModel()
        .apply(new TaskEvent.Submitted(TASK, body, BodyDigest.of(body), CAUSE.withTask(TASK)));
  }

  /** A task whose first attempt runs on node 1. */
  static TaskModel running(NetworkTask body) {
    return submitted(body).placeOn(Tasks.node(1)).start();
  }

  TaskModel apply(TaskEvent event) {
    events.add(event);
    state = state.after(event);
    return this;
  }

  TaskModel decide(Function<TaskState, List<TaskEvent>> decision) {
    decision.apply(state).forEach(this::apply);
    return this;
  }

  TaskModel placeOn(NodeId node) {
    return apply(new TaskEvent.Placed(waiting().attempt() + 1, node, 1, List.of()));
  }

  TaskModel start() {
    long attempt = attempting().attempt();
    return apply(
        new TaskEvent.Running(attempt, List.of(Tasks.lease(attempt, attempting().node(), SEARCH))));
  }

  TaskModel report(RunnerReport report) {
    return decide(is -> TaskDecisions.report(is, report, NOBODY));
  }

  /** The running attempt reports a failure. */
  TaskModel fail() {
    return report(new RunnerReport.Failed(TASK, attempting().attempt(), "boom"));
  }

  TaskModel lose() {
    return decide(is -> TaskDecisions.lost(is, attempting().attempt(), "no answer"));
  }

  TaskModel cancel() {
    return decide(is -> TaskDecisions.cancel(is, "ada"));
  }

  TaskState.Waiting waiting() {
    return (TaskState.Waiting) state;
  }

  TaskState.Attempting attempting() {
    return (TaskState.Attempting) state;
  }

  TaskState.Ended ended() {
    return (TaskState.Ended) state;
  }

  /** The description of a task that has ended. */
  TaskReply.Description described() {
    TaskState.Ended end = ended();
    return new TaskReply.Description(
            TASK,
            end.order().body(),
            TaskDescriptions.phase(end, new AttemptProgress(end.attempt(), 0)),
            end.attempt(),
            null,
            end.reason(),
            0,
            List.of(),
            end.result())
        .with(end, "", new TaskReply.Past(0, null, null, null));
  }
}
