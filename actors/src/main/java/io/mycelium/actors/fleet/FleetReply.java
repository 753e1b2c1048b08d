package io.mycelium.actors.fleet;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.api.NodeId;
import java.util.List;

/** The replies of {@link FleetSupervisor} about membership. */
public sealed interface FleetReply extends WireMessage {

  /**
   * The incarnation has joined the fleet.
   *
   * @param kind the node's current kind
   * @param term the term under which the node got that kind; 0 for its configured kind
   */
  record Joined(NodeKind kind, long term) implements FleetReply {}

  /** The request is refused and nothing has changed; the reason is human-readable. */
  record Refused(String reason) implements FleetReply {}

  /** The current term and all known nodes. */
  record Description(long term, List<NodeLine> nodes) implements FleetReply {
    /** Copies the list. */
    public Description {
      nodes = List.copyOf(nodes);
    }
  }

  /** One node in a {@link Description}. */
  record NodeLine(
      NodeId node,
      long incarnation,
      NodeKind kind,
      long term,
      FleetState.Standing standing,
      boolean worker) {
    /** A member. */
    public NodeLine(
        NodeId node, long incarnation, NodeKind kind, long term, FleetState.Standing standing) {
      this(node, incarnation, kind, term, standing, false);
    }
  }
}
