package io.mycelium.runtime.lifecycle;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;

/**
 * The right of one task attempt to use one slot.
 *
 * @param task the task
 * @param attempt its attempt
 * @param node the node of the slot
 * @param component the component in the slot
 * @param version the release that is loaded
 * @param generation the slot's generation
 * @param incarnation the node's incarnation at the grant
 * @param logIndex the last entry of the release log that the grant saw
 */
public record Lease(
    TaskId task,
    long attempt,
    NodeId node,
    ComponentId component,
    Version version,
    long generation,
    long incarnation,
    long logIndex) {
  /** The attempt that holds the lease. */
  public LeaseHolder holder() {
    return new LeaseHolder(task, attempt);
  }

  /** The same right for another attempt. */
  public Lease of(LeaseHolder other) {
    return new Lease(
        other.task(), other.attempt(), node, component, version, generation, incarnation, logIndex);
  }

  /** Whether the other is a shared lease on the same slot, so that this may be unrecorded. */
  public boolean mayBeUnder(Lease other) {
    return other.generation == generation
        && other.incarnation == incarnation
        && other.holder().isShared()
        && other.node.equals(node)
        && other.component.equals(component);
  }
}
