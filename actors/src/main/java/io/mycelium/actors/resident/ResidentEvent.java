package io.mycelium.actors.resident;

import io.mycelium.actors.task.OfflineRun;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;

/** The events of {@link ResidentActor}. */
public sealed interface ResidentEvent {
  /** The rule was added, or has replaced another. */
  @EventType(name = "resident.rule-set", version = 2, baseVersion = 1, openness = Openness.OPENED)
  record RuleSet(ResidentRule rule) implements ResidentEvent {}

  /**
   * A node gets a task.
   *
   * @param logIndex how far the release log was known when the version was chosen
   */
  @EventType(name = "resident.task-started")
  record TaskStarted(NodeId node, TaskId task, Version version, long logIndex, String reason)
      implements ResidentEvent {}

  /** The task on a node is no longer wanted: it is cancelled, or not restarted if it has ended. */
  @EventType(name = "resident.task-stopping")
  record TaskStopping(NodeId node, TaskId task, String reason) implements ResidentEvent {}

  /**
   * The task on a node has ended.
   *
   * @param failures the consecutive unexpected ends on that node; 0 if this task was stopped
   */
  @EventType(name = "resident.task-ended")
  record TaskEnded(NodeId node, TaskId task, int failures, String reason)
      implements ResidentEvent {}

  /** A worker has run a task without a link. A report that is repeated is recorded again. */
  @EventType(name = "resident.ran-offline")
  record RanOffline(NodeId node, OfflineRun run) implements ResidentEvent {}

  /** All present tasks are to be replaced. */
  @EventType(name = "resident.restart-requested")
  record RestartRequested() implements ResidentEvent {}

  /** The resident is to be removed once its tasks have ended. */
  @EventType(name = "resident.removal-requested")
  record RemovalRequested() implements ResidentEvent {}

  /** The last task has ended, and the name is free. */
  @EventType(name = "resident.removed", openness = Openness.CLOSED)
  record Removed() implements ResidentEvent {}
}
