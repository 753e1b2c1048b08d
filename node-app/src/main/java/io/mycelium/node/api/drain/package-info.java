/**
 * Drains and resumes nodes.
 *
 * <p>{@code NodeDrains} starts a {@code DrainRun} for each order, on the node that received it, and
 * answers a repeated order with the run's progress. A run that moves first runs the declared moves,
 * then marks the node as drained, tells the components that keep data, lets them move it, and
 * restarts the other tasks elsewhere. A run that only waits for the tasks first asks for last
 * copies, and is refused if there are any. Clients only follow a run.
 *
 * <p>A run is only in memory. Its steps are ordinary tasks whose names begin with the verb and the
 * node. So a run on another node waits for an open step instead of repeating it, and the opposite
 * order finds and cancels the steps. A run ends when its step is cancelled, or when the node's
 * entity no longer agrees with its order.
 */
@NullMarked
package io.mycelium.node.api.drain;

import org.jspecify.annotations.NullMarked;
