package io.mycelium.actors.service;

import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The next event of one replica, by what its task and the members report. A pure function. */
record ReplicaDecisions(ServiceRule rule, ServiceState state, ServiceSituation situation) {
  /** A replica that waits this long for room on its node tries another. */
  static final Duration ROOM_LIMIT = Duration.ofSeconds(20);

  /** The limit for the download and the load of a replica's bundle. */
  private static final Duration LOAD_LIMIT = Duration.ofMinutes(2);

  /** A replica that was healthy this long starts the count of failures anew. */
  private static final Duration RESET_AFTER = Duration.ofMinutes(1);

  Optional<ServiceEvent> next(Replica replica) {
    Optional<Observation> seen = situation.of(replica);
    return switch (replica.stage()) {
      case STARTING ->
          replica.wasHealthy() && !state.removing()
              ? seen.flatMap(answer -> paused(replica, answer))
              : unwanted(replica).or(() -> seen.flatMap(answer -> starting(replica, answer)));
      case HEALTHY -> seen.flatMap(is -> healthy(replica, is));
      case DRAINING -> draining(replica);
      case STOPPING ->
          seen.filter(Observation::hasEnded).map(_ -> new ServiceEvent.Ended(replica.task()));
    };
  }

  private Optional<ServiceEvent> unwanted(Replica replica) {
    return state.removing()
        ? stop(replica, ServiceDecisions.REMOVAL)
        : situation
            .outdated(state, replica)
            .flatMap(
                why -> situation.isReachable(replica) ? stop(replica, why) : lost(replica, why));
  }

  private Optional<ServiceEvent> starting(Replica replica, Observation seen) {
    Health health = seen.health();
    if (seen.hasEnded()) {
      return ended(replica, seen);
    }
    if (health != null && seen.isHealthy()) {
      return Optional.of(new ServiceEvent.Healthy(replica.task(), seen.attempt(), health.port()));
    }
    if (seen.attempt() > 1) {
      return fail(
          replica,
          "its first attempt was lost; 'describe task %s' says why".formatted(replica.task()));
    }
    if (!seen.hasLasted(ROOM_LIMIT, situation.times().now())) {
      return Optional.empty();
    }
    if (seen.isRunning() && !seen.paused() && health == null) {
      return fail(
          replica, "the operation has no port in this version; declare a health check for it");
    }
    // The node limits the time from the start to the first check that passes.
    boolean waits =
        seen.isRunning()
            ? health != null && health.port() == 0
            : seen.phase() == Phase.SUBMITTED
                || seen.hasLasted(LOAD_LIMIT, situation.times().now());
    return waits && hasUntriedNode(replica)
        ? Optional.of(new ServiceEvent.Failed(replica.task(), count(replica), true, seen.problem()))
        : Optional.empty();
  }

  /** Without such a node, a successor would only lose the replica's place in the queue. */
  private boolean hasUntriedNode(Replica replica) {
    List<NodeId> tried = failures(replica).map(Revisions.Failures::nodes).orElse(List.of());
    return situation.nodes().values().stream()
        .filter(node -> !node.node().equals(replica.node()) && !tried.contains(node.node()))
        .anyMatch(node -> situation.obstacle(state, node).isEmpty());
  }

  private Optional<ServiceEvent> healthy(Replica replica, Observation seen) {
    if (seen.hasEnded() || seen.phase() == Phase.CANCELLING) {
      return ended(replica, seen);
    }
    if (!seen.isRunning() || seen.attempt() != replica.attempt()) {
      return lost(replica, "its attempt was lost");
    }
    if (seen.paused()) {
      return state.revisions().isProven(replica.revision())
          ? Optional.of(new ServiceEvent.Paused(replica.task()))
          : lost(replica, "its node was lost");
    }
    return seen.isHealthy() ? Optional.empty() : fail(replica, seen.problem());
  }

  /** A paused replica stays until others serve in its place, since no node may have room. */
  private Optional<ServiceEvent> paused(Replica replica, Observation seen) {
    if (!seen.isRunning() || seen.attempt() != replica.attempt()) {
      return healthy(replica, seen);
    }
    if (state.in(Replica.Stage.HEALTHY).stream().filter(situation::isReachable).count()
        >= state.wanted()) {
      return stop(replica, "it was replaced while its attempt was paused");
    }
    if (seen.health() != null && seen.isHealthy()) {
      return Optional.of(
          new ServiceEvent.Healthy(replica.task(), seen.attempt(), seen.health().port()));
    }
    return !seen.paused() && seen.hasLasted(LOAD_LIMIT, situation.times().now())
        ? fail(replica, "it is not healthy after its pause: " + seen.problem())
        : Optional.empty();
  }

  private Optional<ServiceEvent> draining(Replica replica) {
    if (situation.allReport(
        is -> is.serial() >= replica.serial() && !is.inUse().contains(replica.task()))) {
      return stop(replica, "its connections have ended");
    }
    if (situation.of(replica).filter(seen -> !seen.isRunning() || seen.paused()).isPresent()) {
      return stop(replica, "its attempt has ended");
    }
    return situation.times().drainingFor(replica).compareTo(rule.drainTimeout()) >= 0
        ? stop(replica, "the drain-timeout of %s is over".formatted(rule.drainTimeout()))
        : Optional.empty();
  }

  private Optional<ServiceEvent> ended(Replica replica, Observation end) {
    if (end.phase() == Phase.SUCCEEDED) {
      return fail(
          replica, "the operation returned, but a service's should run until it is cancelled");
    }
    return end.phase() == Phase.FAILED
        ? fail(replica, end.detail())
        : stop(replica, "its task was cancelled");
  }

  /** A new revision may have crashed the replica's node. */
  private Optional<ServiceEvent> lost(Replica replica, String reason) {
    return state.revisions().isProven(replica.revision())
        ? stop(replica, reason)
        : fail(replica, reason);
  }

  private Optional<ServiceEvent> fail(Replica replica, String reason) {
    return Optional.of(new ServiceEvent.Failed(replica.task(), count(replica), false, reason));
  }

  private int count(Replica replica) {
    return situation.of(replica).filter(seen -> seen.ran().compareTo(RESET_AFTER) >= 0).isPresent()
        ? 1
        : failures(replica).map(Revisions.Failures::count).orElse(0) + 1;
  }

  private Optional<Revisions.Failures> failures(Replica replica) {
    return situation.failures(state).filter(last -> last.revision().equals(replica.revision()));
  }

  private static Optional<ServiceEvent> stop(Replica replica, String reason) {
    return Optional.of(new ServiceEvent.Stopping(replica.task(), reason));
  }
}
