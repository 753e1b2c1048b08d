/**
 * The lease of a node: its right to run tasks.
 *
 * <p>A node holds the lease while a majority of the cluster answers its probes. The lease is
 * shorter than the time that the others need to remove a silent member, so its tasks have stopped
 * before they run elsewhere. {@link io.mycelium.machine.lease.LeaseKeeper} renews the lease in a
 * file and halts the JVM when it expires. {@link io.mycelium.machine.lease.LeaseWatch} reads that
 * file in the warden, and acts for a JVM that is frozen or has ended. {@link
 * io.mycelium.machine.lease.SplitResolver} decides which members are removed.
 */
@NullMarked
package io.mycelium.machine.lease;

import org.jspecify.annotations.NullMarked;
