package io.mycelium.distribution.release;

import io.mycelium.api.NodeId;

/**
 * A node that is excluded from the fleet, even if its certificate is valid.
 *
 * @param node its id, which is that of its key
 * @param index the log index of the revocation
 * @param reason one line for people
 */
public record RevokedNode(NodeId node, long index, String reason) {}
