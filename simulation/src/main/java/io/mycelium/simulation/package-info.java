/**
 * The control plane under one seed and virtual time.
 *
 * <p>A {@code Scenario} lists faults and requests, and {@code Simulation} plays it in a {@code
 * World}: the product's entities and node agent, over the models whose names begin with {@code
 * Simulated}. {@code Safety}, {@code Liveness} and {@code FinalChecks} hold the general invariants.
 * A subject such as {@code Sealing} or {@code Reuse} has its requests and invariants in one class,
 * and runs the product's blocking code through {@code SimulatedThreads}.
 *
 * <p>INVARIANT: no two threads of a run work at once, and nothing depends on a real clock, unseeded
 * randomness, or the order of a collection that differs between JVMs.
 */
@NullMarked
package io.mycelium.simulation;

import org.jspecify.annotations.NullMarked;
