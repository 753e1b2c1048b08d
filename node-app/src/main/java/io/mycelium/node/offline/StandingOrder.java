package io.mycelium.node.offline;

import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.util.List;

/**
 * A stored order by which a worker runs a resident's task without the fleet.
 *
 * @param loads the slots of the task; its own is the last
 * @param limitMs how long after the last contact with the fleet it may run
 */
public record StandingOrder(
    TaskId task, long attempt, List<Load> loads, String operation, byte[] input, long limitMs) {
  /** One slot, as its instance has ordered it. */
  public record Load(
      ComponentId component, Version version, Digest root, long generation, Isolation isolation) {}

  LeaseHolder holder() {
    return new LeaseHolder(task, attempt);
  }
}
