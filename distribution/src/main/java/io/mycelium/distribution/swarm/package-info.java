/**
 * Download scheduling: decides which source is asked for which chunk.
 *
 * <p>{@link io.mycelium.distribution.swarm.TransferScheduler} is a state machine that takes a
 * {@link io.mycelium.distribution.swarm.TransferFact} and the time, and returns {@link
 * io.mycelium.distribution.swarm.TransferEffect}s. A source moves through the phases offered,
 * opening, ready and ended; a trusted source may return to offered a few times. A source that sends
 * a chunk that does not match its signed digest is never used again.
 *
 * <p>{@link io.mycelium.distribution.download.ComponentDistributionClient} executes the effects
 * with threads and sockets. Tests execute them against simulated honest, dishonest, failing and
 * slow sources, with a simulated clock.
 */
@NullMarked
package io.mycelium.distribution.swarm;

import org.jspecify.annotations.NullMarked;
