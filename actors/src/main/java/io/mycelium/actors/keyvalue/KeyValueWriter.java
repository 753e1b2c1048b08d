package io.mycelium.actors.keyvalue;

import io.mycelium.api.NodeId;

/**
 * The writer of a change: one incarnation of a node. A replaced incarnation may still have writes
 * in flight; they are refused.
 *
 * @param node the node on which the component runs
 * @param incarnation the node's incarnation, from 1
 */
public record KeyValueWriter(NodeId node, long incarnation) {}
