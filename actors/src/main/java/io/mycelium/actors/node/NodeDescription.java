package io.mycelium.actors.node;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.NodeId;

/** The current state of a node, as the reply to {@link NodeCommand.Describe}. */
public record NodeDescription(NodeId node, NodeState state) implements WireMessage {}
