package io.mycelium.actors.service;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Openness;
import java.util.List;

/** The events of {@link ServiceActor}. */
public sealed interface ServiceEvent {
  /** The rule was added, has replaced another, or is tried again after a rollback. */
  @EventType(name = "service.rule-set", version = 2, baseVersion = 1, openness = Openness.OPENED)
  record RuleSet(ServiceRule rule) implements ServiceEvent {}

  /** The connections need another number of replicas. */
  @EventType(name = "service.scaled")
  record Scaled(int wanted, long connections) implements ServiceEvent {}

  /** An event of one replica. */
  sealed interface OfReplica extends ServiceEvent {
    /** The replica's task. */
    TaskId task();
  }

  /**
   * A node gets a replica.
   *
   * @param logIndex how far the release log was known when the version was chosen
   */
  @EventType(name = "service.replica-started")
  record Started(
      TaskId task, NodeId node, String zone, Revision revision, long logIndex, String reason)
      implements OfReplica {}

  /** A replica has passed its health check, and becomes an endpoint. */
  @EventType(name = "service.replica-healthy")
  record Healthy(TaskId task, long attempt, int port) implements OfReplica {}

  /** A healthy replica leaves the endpoints until its paused attempt is adopted. */
  @EventType(name = "service.replica-paused")
  record Paused(TaskId task) implements OfReplica {}

  /** A healthy replica leaves the endpoints. */
  @EventType(name = "service.replica-draining")
  record Draining(TaskId task, String reason) implements OfReplica {}

  /** A replica is cancelled, through no fault of its own. */
  @EventType(name = "service.replica-stopping")
  record Stopping(TaskId task, String reason) implements OfReplica {}

  /**
   * A replica has failed, and is cancelled unless it has ended.
   *
   * @param failures the failures in a row of its revision
   * @param waited whether it only waited for its node, which says nothing about its revision
   */
  @EventType(name = "service.replica-failed")
  record Failed(TaskId task, int failures, boolean waited, String reason) implements OfReplica {}

  /** A replica's task has ended. */
  @EventType(name = "service.replica-ended")
  record Ended(TaskId task) implements OfReplica {}

  /** An update has failed, and the last revision that all endpoints ran takes its place. */
  @EventType(name = "service.rolled-back")
  record RolledBack(Revision from, Revision to, String reason) implements ServiceEvent {}

  /** An operator has returned to a revision that has worked, and rejects these others. */
  @EventType(name = "service.rollback-requested")
  record RollbackRequested(List<Revision> from, Revision to) implements ServiceEvent {}

  /** An operator has ended the rollback of these revisions, which the rule asks for. */
  @EventType(name = "service.update-requested")
  record UpdateRequested(List<Revision> to) implements ServiceEvent {}

  /**
   * All present replicas are to be replaced.
   *
   * @param request the trace of the command
   */
  @EventType(name = "service.restart-requested")
  record RestartRequested(String request) implements ServiceEvent {}

  /** The new replicas of a restart have failed, so the remaining old ones stay. */
  @EventType(name = "service.restart-failed")
  record RestartFailed(String reason) implements ServiceEvent {}

  /** The service is to be removed once its replicas have ended. */
  @EventType(name = "service.removal-requested")
  record RemovalRequested() implements ServiceEvent {}

  /** The last replica has ended, and the name is free. */
  @EventType(name = "service.removed", openness = Openness.CLOSED)
  record Removed() implements ServiceEvent {}
}
