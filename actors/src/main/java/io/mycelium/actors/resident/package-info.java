/**
 * Residents: rules that keep one task running on each selected node.
 *
 * <p>A {@link io.mycelium.actors.resident.ResidentActor} stores the rule and its task on each node.
 * The tasks are ordinary ones, bound to a node and to one version, so leases, attempts, isolation
 * and unloading need no second mechanism. Once a second the entity compares its tasks with the
 * fleet. It stores each start and stop before it sends the command, and repeats the command until
 * the task answers. A task that ends is replaced by a new one after a backoff.
 *
 * <p>INVARIANT: a node gets its next task only after the previous one has ended.
 */
@NullMarked
package io.mycelium.actors.resident;

import org.jspecify.annotations.NullMarked;
