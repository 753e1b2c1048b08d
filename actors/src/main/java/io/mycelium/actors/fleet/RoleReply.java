package io.mycelium.actors.fleet;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.fleet.FleetEvent.PromotionStarted;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.WitnessGrant;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the supervisor answers about the role of sclerotium. */
public sealed interface RoleReply extends WireMessage {

  /** The request is stored, or there was nothing to do. */
  record Accepted() implements RoleReply {}

  /** Nothing has changed; the reason is for people. */
  record Refused(String reason) implements RoleReply {}

  /**
   * The roles as they are.
   *
   * @param promotion the one under way; null for none
   * @param hasMajority whether a majority of the witnesses is running
   */
  record Status(
      int wanted,
      @Nullable PromotionStarted promotion,
      WitnessSet witnesses,
      boolean hasMajority,
      List<NodeRole> nodes)
      implements RoleReply {
    /** Copies the list. */
    public Status {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * News for a node that is behind, or a request for its signature. The node verifies it.
   *
   * @param grants the next ones after the set that the node has reported
   * @param proposed the successors of the current set; empty for none
   */
  record Witnesses(WitnessSet current, List<WitnessGrant> grants, List<NodeId> proposed)
      implements RoleReply {
    /** Copies the lists. */
    public Witnesses {
      grants = List.copyOf(grants);
      proposed = List.copyOf(proposed);
    }
  }

  /**
   * A node of a status.
   *
   * @param notReady why it could not be promoted now; empty if it could
   * @param failure why its last promotion was reverted; empty if it was not
   */
  record NodeRole(
      NodeId node,
      NodeKind kind,
      long term,
      String notReady,
      Roles.Preference preference,
      String failure) {}
}
