/**
 * The control plane under one seed and virtual time.
 *
 * <p>A {@code Scenario} lists faults and requests, and {@code Simulation} plays it in a {@code
 * World}: the product's entities and node agent, over the models whose names begin with {@code
 * Simulated}. {@code Safety}, {@code Liveness} and {@code FinalChecks} hold the invariants.
 *
 * <p>INVARIANT: nothing in a run uses a second thread, a real clock, unseeded randomness, or the
 * order of a collection that differs between JVMs.
 */
@NullMarked
package io.mycelium.simulation;

import org.jspecify.annotations.NullMarked;
