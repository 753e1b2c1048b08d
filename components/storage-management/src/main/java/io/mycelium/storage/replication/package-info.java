/**
 * Serves volumes over NBD, and keeps their copies on several nodes equal.
 *
 * <p>A client connects to the {@code Gateway} of any node, which passes its requests to the
 * volume's {@code Primary}. The primary sends each write over a {@code Link} to every copy, which
 * {@code qemu-storage-daemon} exports on that copy's node. Between nodes, both hops use the
 * component's streams, and so mutual TLS.
 *
 * <p>INVARIANT: a write is acknowledged only when every copy that the record lists as current has
 * it. A copy that misses a write is first removed from that list, by a conditional write that needs
 * the primary's epoch.
 *
 * <p>A current copy that has lost its primary starts the next epoch, and ends the old primary's
 * session before it serves. The old primary can then neither write to that copy nor remove it from
 * the list, so it acknowledges nothing more. Timeouts decide only when this happens.
 *
 * <p>Every new link begins with the {@code Label} of its copy. A newer copy takes over, a doubtful
 * one is set aside, and one that is behind gets a {@code Rebuild}, which copies what differs. Two
 * that should be equal are only compared, by the {@code Scrub}.
 *
 * <p>Each node keeps the checksums of its own copy, in a {@code CheckedCopy} before the daemon. The
 * primary's {@code Repairs} replace a damaged page when a client, a snapshot, a rebuild or a scrub
 * meets it.
 */
@NullMarked
package io.mycelium.storage.replication;

import org.jspecify.annotations.NullMarked;
