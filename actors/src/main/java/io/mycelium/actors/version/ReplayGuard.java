package io.mycelium.actors.version;

import io.mycelium.api.NodeId;

/** A node's latest accepted observation; one that is not later than this is a replay. */
public record ReplayGuard(NodeId node, VersionObservation.Moment last) {}
