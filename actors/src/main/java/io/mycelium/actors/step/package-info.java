/**
 * The reuse of equal work, and the record of a run's steps.
 *
 * <p>A {@link io.mycelium.actors.step.Recipe} turns work into a key, and the key into the ids
 * {@code step.KEY.N}. The journal is the cache: {@link io.mycelium.actors.step.ReuseDecisions}
 * judges the {@link io.mycelium.actors.step.StoredTask} of each N in turn, and the first free N is
 * submitted. Two submitters of equal work meet at that one entity, so it runs once.
 *
 * <p>A run is a task whose component starts such tasks. It appends its progress to a {@link
 * io.mycelium.actors.step.StepLogActor}, and readers fold that into {@link
 * io.mycelium.actors.step.RunSteps}.
 */
@NullMarked
package io.mycelium.actors.step;

import org.jspecify.annotations.NullMarked;
