package io.mycelium.node.api;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.Selector;
import io.mycelium.fleet.api.TaskSubmission;

/**
 * A resident as it is added.
 *
 * @param task the template of its tasks; its id is not used
 * @param replace whether it takes the place of another rule of this name
 */
public record ResidentOrder(
    ResidentName name, Selector selector, TaskSubmission task, boolean replace) {}
