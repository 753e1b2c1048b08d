/**
 * The data plane: transfers chunks between nodes over a dedicated TCP port.
 *
 * <p>The control plane decides whether a node may download a bundle and issues a {@link
 * io.mycelium.distribution.peer.Ticket}. The client connects, presents the ticket with its node id
 * and the bundle's root, receives the set of available chunks, and requests chunks by index,
 * optionally pipelined. One connection serves one bundle and is not reused. A client that has an
 * older version first requests a chunk's piece list, and then only the missing pieces ({@code
 * ChunkBuilder}).
 *
 * <p>A frame's length is checked before anything is allocated. Every wait has a deadline that
 * closes the connection, so a peer that sends slowly can't hold resources for long. {@code
 * docs/reference/data-plane.md} specifies the wire format.
 */
@NullMarked
package io.mycelium.distribution.peer;

import org.jspecify.annotations.NullMarked;
