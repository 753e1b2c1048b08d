package io.mycelium.consensus.trust;

import io.mycelium.api.NodeId;
import java.util.List;

/**
 * The committed evidence about one node.
 *
 * @param equivocated whether it has signed two different votes in one round
 * @param ratings its reputation as a download source, in percent, from each member that rates it
 *     below 100
 */
public record Evidence(
    NodeId node, boolean equivocated, MissedRounds missed, List<Integer> ratings) {}
