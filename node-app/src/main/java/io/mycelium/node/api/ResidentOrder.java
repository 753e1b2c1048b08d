package io.mycelium.node.api;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.Selector;
import io.mycelium.fleet.api.TaskSubmission;

/**
 * A resident as it is added.
 *
 * @param task the template of its tasks; its id is not used
 * @param replace whether it takes the place of another rule of this name
 * @param batch how many nodes an update replaces at once
 */
public record ResidentOrder(
    ResidentName name, Selector selector, TaskSubmission task, boolean replace, int batch) {
  /** A resident that updates one node at a time. */
  public ResidentOrder(ResidentName name, Selector selector, TaskSubmission task, boolean replace) {
    this(name, selector, task, replace, 1);
  }
}
