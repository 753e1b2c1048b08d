package io.mycelium.cli.resident;

import io.mycelium.fleet.routes.ServicesApi.ReplicaFacts;
import io.mycelium.fleet.routes.ServicesApi.ServiceFacts;
import java.util.Locale;

/** A request that replaces a service's replicas, and how its end shows in the service's facts. */
enum Replacement {
  RESTART,
  ROLLBACK,
  UPDATE;

  /** The progress of a request. */
  enum Progress {
    UNDER_WAY,
    DONE,
    FAILED
  }

  /** Judges the present facts; {@code begun} is the answer to the request. */
  Progress of(ServiceFacts begun, ServiceFacts now) {
    boolean keepsOld =
        now.endpoints().stream()
            .map(ReplicaFacts::task)
            .anyMatch(task -> begun.endpoints().stream().anyMatch(old -> old.task().equals(task)));
    return switch (now.state()) {
      // With a reason, the service may not know yet which version applies.
      case "running", "idle" -> now.reason().isEmpty() ? Progress.DONE : Progress.UNDER_WAY;
      case "rolled-back" ->
          this == UPDATE || (this == RESTART && keepsOld) ? Progress.FAILED : Progress.DONE;
      // The service gives up a restart or an update by itself, if it has replicas to keep.
      case "failing" -> this == ROLLBACK || !keepsOld ? Progress.FAILED : Progress.UNDER_WAY;
      case "removing" -> Progress.FAILED;
      default -> Progress.UNDER_WAY;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
