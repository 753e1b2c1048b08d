package io.mycelium.actors.service;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;

/**
 * One task of a service.
 *
 * @param attempt the attempt that became healthy; 0 before
 * @param port that attempt's port; 0 before
 * @param serial of the first table that shows its stage
 * @param reason why it is in this stage
 */
public record Replica(
    TaskId task,
    NodeId node,
    String zone,
    Revision revision,
    Stage stage,
    long attempt,
    int port,
    long serial,
    String reason) {

  /** The stages of a replica, in their order. */
  public enum Stage {
    /** Submitted or about to be, or not healthy again after a pause. */
    STARTING,
    /** An endpoint. */
    HEALTHY,
    /** No endpoint any more; it runs on for its open connections. */
    DRAINING,
    /** Cancelled, or about to be. */
    STOPPING
  }

  /** A replica that has stopped or is stopping, and whether that is its own fault. */
  public record Stopped(Replica replica, boolean failed) {}

  boolean wasHealthy() {
    return attempt > 0;
  }

  Replica healthy(long nowAttempt, int nowPort, long nowSerial) {
    return new Replica(
        task, node, zone, revision, Stage.HEALTHY, nowAttempt, nowPort, nowSerial, "");
  }

  Replica at(Stage next, long nowSerial, String why) {
    return new Replica(task, node, zone, revision, next, attempt, port, nowSerial, why);
  }

  /** The number in the id of its task; later replicas have higher ones. */
  public long number() {
    return TaskOrigin.claimedBy(task.value(), TaskOrigin.Replica.class).orElseThrow().number();
  }
}
