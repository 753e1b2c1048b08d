/**
 * Runs the task attempts of one slot. The lease holder sends {@code RunnerCommand} and receives
 * {@code RunnerReport}.
 *
 * <p>The holder sends {@code Start} once it has persisted that the attempt runs. It then repeats
 * {@code Watch}, because it may move to another node and reports may be lost. A runner therefore
 * keeps the outcome of an attempt for a day, or until 1,024 later attempts have ended. It answers
 * every {@code Watch} with its latest report, and treats a second {@code Start} of the same attempt
 * as a {@code Watch}. It reports {@code NotRunning} for an attempt that it never started or has
 * forgotten.
 *
 * <p>Each report names its attempt; a holder ignores reports of any attempt but its current one.
 */
@NullMarked
package io.mycelium.actors.agent.runner;

import org.jspecify.annotations.NullMarked;
