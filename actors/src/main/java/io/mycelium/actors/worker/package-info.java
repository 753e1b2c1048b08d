/**
 * The members' record of workers, and the rules of a worker's lease.
 *
 * <p>A worker is no cluster member. It keeps one session with one member, its gateway. Each
 * member's {@link io.mycelium.actors.worker.GatewayExchange} tells the others its sessions, and
 * shows all of them on a {@link io.mycelium.actors.worker.WorkerBoard}. Messages for a worker go to
 * the gateway that the board names at that moment, and may be lost.
 *
 * <p>A gateway renews a {@link io.mycelium.actors.worker.WorkerLease} by answering a ping, and
 * notes that in its {@link io.mycelium.actors.worker.LeaseGrants}. {@link
 * io.mycelium.actors.worker.LossRounds} declares a worker lost when no member has done so for
 * longer than the lease.
 */
@NullMarked
package io.mycelium.actors.worker;

import org.jspecify.annotations.NullMarked;
