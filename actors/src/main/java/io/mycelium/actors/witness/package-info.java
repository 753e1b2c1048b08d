/**
 * Which nodes witness the release log, and the proof of it.
 *
 * <p>A {@link io.mycelium.actors.witness.WitnessSet} is replaced by a {@link
 * io.mycelium.actors.witness.WitnessGrant} that a majority of it has signed, or by an appointment
 * that the root has signed into the release log. {@code FleetSupervisor} proposes grants and stores
 * them in a {@link io.mycelium.actors.witness.WitnessChain}. Each node verifies them against its
 * own {@link io.mycelium.actors.witness.WitnessLedger}. Everything here is pure.
 */
@NullMarked
package io.mycelium.actors.witness;

import org.jspecify.annotations.NullMarked;
