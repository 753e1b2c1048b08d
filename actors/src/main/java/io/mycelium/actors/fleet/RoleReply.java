package io.mycelium.actors.fleet;

import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.fleet.FleetEvent.PromotionStarted;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.WitnessGrant;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies of {@link FleetSupervisor} about the role of sclerotium. */
public sealed interface RoleReply extends WireMessage {

  /** The request is stored, or there was nothing to do. */
  record Accepted() implements RoleReply {}

  /** The request is refused and nothing has changed; the reason is human-readable. */
  record Refused(String reason) implements RoleReply {}

  /**
   * The current roles of the fleet's nodes.
   *
   * @param promotion the promotion in progress; null for none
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
   * Updates a node's witness set or requests its signature. The node verifies the content.
   *
   * @param grants the grants that follow the set that the node has reported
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
   * One node in a {@link Status}.
   *
   * @param notReady why the node could not be promoted now; empty if it could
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
