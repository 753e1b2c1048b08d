package io.mycelium.actors.service;

import io.mycelium.actors.resident.Observation;
import io.mycelium.actors.task.TaskReply.Phase;
import io.mycelium.runtime.health.Health;
import java.time.Duration;
import java.util.Optional;

/** The next event of one replica, by what its task and the members report. A pure function. */
record ReplicaDecisions(ServiceRule rule, ServiceState state, ServiceSituation situation) {
  /** A replica that waits this long for room on its node has failed there. */
  static final Duration ROOM_LIMIT = Duration.ofSeconds(20);

  /** A replica that was healthy this long starts the count of failures anew. */
  private static final Duration RESET_AFTER = Duration.ofMinutes(1);

  Optional<ServiceEvent> next(Replica replica) {
    Optional<Observation> seen = situation.of(replica);
    return switch (replica.stage()) {
      case STARTING -> unwanted(replica).or(() -> seen.flatMap(is -> starting(replica, is)));
      case HEALTHY -> seen.flatMap(is -> healthy(replica, is));
      case DRAINING -> draining(replica);
      case STOPPING ->
          seen.filter(Observation::hasEnded).map(_ -> new ServiceEvent.Ended(replica.task()));
    };
  }

  private Optional<ServiceEvent> unwanted(Replica replica) {
    return state.removing()
        ? stop(replica, ServiceDecisions.REMOVAL)
        : situation.outdated(state, replica).flatMap(why -> stop(replica, why));
  }

  private Optional<ServiceEvent> starting(Replica replica, Observation seen) {
    Health health = seen.health();
    if (seen.hasEnded()) {
      return ended(replica, seen);
    }
    if (health != null && seen.isHealthy()) {
      return Optional.of(new ServiceEvent.Healthy(replica.task(), seen.attempt(), health.port()));
    }
    if (!seen.hasLasted(ROOM_LIMIT, situation.times().now())) {
      return Optional.empty();
    }
    if (seen.isRunning() && health == null) {
      return fail(
          replica,
          seen,
          "the operation has no port in this version; declare a health check for it");
    }
    // The task limits its download, and the node the time until the first check passes.
    return seen.phase() == Phase.SUBMITTED || (health != null && health.port() == 0)
        ? fail(replica, seen, seen.problem())
        : Optional.empty();
  }

  private Optional<ServiceEvent> healthy(Replica replica, Observation seen) {
    if (seen.hasEnded() || seen.phase() == Phase.CANCELLING) {
      return ended(replica, seen);
    }
    if (!seen.isRunning() || seen.attempt() != replica.attempt()) {
      return stop(replica, "its attempt was lost");
    }
    return seen.isHealthy() ? Optional.empty() : fail(replica, seen, seen.problem());
  }

  private Optional<ServiceEvent> draining(Replica replica) {
    if (situation.allReport(
        is -> is.serial() >= replica.serial() && !is.inUse().contains(replica.task()))) {
      return stop(replica, "its connections have ended");
    }
    if (situation.of(replica).filter(seen -> !seen.isRunning()).isPresent()) {
      return stop(replica, "its attempt has ended");
    }
    return situation.times().drainingFor(replica).compareTo(rule.drainTimeout()) >= 0
        ? stop(replica, "the drain-timeout of %s is over".formatted(rule.drainTimeout()))
        : Optional.empty();
  }

  private Optional<ServiceEvent> ended(Replica replica, Observation end) {
    if (end.phase() == Phase.SUCCEEDED) {
      return fail(
          replica, end, "the operation returned, but a service's should run until it is cancelled");
    }
    return end.phase() == Phase.FAILED
        ? fail(replica, end, end.detail())
        : stop(replica, "its task was cancelled");
  }

  private Optional<ServiceEvent> fail(Replica replica, Observation seen, String reason) {
    int before =
        situation
            .failures(state)
            .filter(
                last ->
                    last.revision().equals(replica.revision())
                        && seen.ran().compareTo(RESET_AFTER) < 0)
            .map(Revisions.Failures::count)
            .orElse(0);
    return Optional.of(new ServiceEvent.Failed(replica.task(), before + 1, reason));
  }

  private static Optional<ServiceEvent> stop(Replica replica, String reason) {
    return Optional.of(new ServiceEvent.Stopping(replica.task(), reason));
  }
}
