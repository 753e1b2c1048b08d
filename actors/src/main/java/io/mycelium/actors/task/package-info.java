/**
 * Tasks: their submission, placement, attempts and outcome.
 *
 * <p>A task is {@code Submitted}, {@code Placed} on a node under an attempt number, prepared there
 * (leases on all components that it loads), {@code Running}, and then {@code Succeeded}, {@code
 * Failed} or {@code Cancelled}. An attempt may be lost at any time, with its node or its lease; the
 * next one has the next number, and late messages from the old one are ignored. If a running
 * attempt's lease on a mere dependency is lost or outdated, the dependency is leased again: {@link
 * io.mycelium.actors.task.Rebinding}.
 *
 * <p>A task that finds every eligible node full waits in the {@link
 * io.mycelium.actors.task.TaskQueue} of the node that hosts its entity. An attempt whose node was
 * stopped on purpose does not count. A failed or cancelled task can be {@code Retried}.
 *
 * <p>{@link io.mycelium.actors.task.body.Scheduling} options make a task wait for a time or for
 * other tasks, repeat a failed operation, and set its place in the queue.
 *
 * <p>Without failures, a task stores four events in three writes: {@code Submitted} with {@code
 * Placed}, {@code Running} once every lease is granted and before the runner is started, and the
 * outcome. Preparation and progress stay in memory.
 *
 * <p>{@link io.mycelium.actors.task.TaskDecisions} and {@link
 * io.mycelium.actors.placement.Placement} decide, as pure functions; {@link
 * io.mycelium.actors.task.TaskActor} persists events and resumes open work after a recovery. Its
 * {@code CurrentAttempt} talks to the instances and the runner.
 */
@NullMarked
package io.mycelium.actors.task;

import org.jspecify.annotations.NullMarked;
