package io.mycelium.actors.task;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The facts by which a task waits for a paused attempt. No call blocks.
 *
 * @param lostAfter the fleet's setting; empty for the default
 * @param uptime how long the fleet has had a member that was neither stopped nor frozen
 * @param removed whether a node was removed from the fleet or revoked
 * @param member whether a node is this member, or one that it has seen in the cluster
 */
public record AdoptionPorts(
    Supplier<Optional<Duration>> lostAfter,
    Supplier<Duration> uptime,
    Predicate<NodeId> removed,
    Predicate<NodeId> member) {

  /** No attempt is adopted. */
  static final AdoptionPorts NONE =
      new AdoptionPorts(
          () -> Optional.of(Duration.ZERO), () -> Duration.ZERO, _ -> false, _ -> true);
}
