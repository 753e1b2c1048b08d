package io.mycelium.actors.fleet;

import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.WitnessGrant;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.event.EventType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of {@link FleetSupervisor}. */
public sealed interface FleetEvent {

  /** An event that changes the kind of a node under a new term. */
  sealed interface OfKind extends FleetEvent {
    /** The node whose kind changes. */
    NodeId node();

    /** The new term, greater than every earlier one. */
    long term();
  }

  /**
   * An incarnation of a node has joined the fleet.
   *
   * @param memberUid distinguishes its process from the node's other processes in the cluster
   */
  @EventType(name = "fleet.node-joined", version = 1)
  record NodeJoined(NodeId node, long incarnation, NodeKind kind, long memberUid)
      implements FleetEvent {}

  /** The node is a dedicated sclerotium under this term. */
  @EventType(name = "fleet.sclerotium-designated", version = 1)
  record SclerotiumDesignated(NodeId node, long term) implements OfKind {}

  /** This incarnation of the node is lost, with all its slots and leases. */
  @EventType(name = "fleet.node-lost", version = 1)
  record NodeLost(NodeId node, long incarnation) implements FleetEvent {}

  /** The node's {@code NodeActor} has persisted the loss. */
  @EventType(name = "fleet.loss-acknowledged", version = 1)
  record LossAcknowledged(NodeId node, long incarnation) implements FleetEvent {}

  /** A removed node is no longer listed. Its key stays refused, so its entities have ended. */
  sealed interface Forgotten extends FleetEvent {
    /** The removed node. */
    NodeId node();
  }

  /** The worker was removed from the fleet and has ended, so it is no longer listed. */
  @EventType(name = "fleet.worker-forgotten")
  record WorkerForgotten(NodeId node) implements Forgotten {}

  /** The root has revoked this node, which is or was a member, and it has ended. */
  @EventType(name = "fleet.member-forgotten")
  record MemberForgotten(NodeId node) implements Forgotten {}

  /**
   * A superseded or lost incarnation tried to join and was refused.
   *
   * @param known the node's newest incarnation
   */
  @EventType(name = "fleet.stale-refused", version = 1)
  record StaleRefused(NodeId node, long given, long known) implements FleetEvent {}

  /** The fleet keeps this many sclerotia from now on. */
  @EventType(name = "fleet.sclerotia-configured")
  record SclerotiaConfigured(int count) implements FleetEvent {}

  /**
   * A ready node begins to preload the components of the role. It does not hold the role yet.
   *
   * @param term identifies this promotion; the role is granted under a later one
   * @param replaces the sclerotium that loses the role at the grant; null if there is a vacancy
   * @param detail the human-readable facts behind the reason
   * @param deadlineMs when the promotion is reverted, in milliseconds since 1970
   */
  @EventType(name = "fleet.promotion-started")
  record PromotionStarted(
      NodeId node,
      long incarnation,
      long term,
      NodeKind kind,
      @Nullable NodeId replaces,
      RoleReason reason,
      String detail,
      long deadlineMs)
      implements FleetEvent {}

  /**
   * The candidate has loaded the components of the role.
   *
   * @param loaded each as {@code component@version}
   * @param skipped the components that have no release
   */
  @EventType(name = "fleet.promotion-preloaded")
  record PromotionPreloaded(NodeId node, List<String> loaded, List<ComponentId> skipped)
      implements FleetEvent {
    /** Copies the lists. */
    public PromotionPreloaded {
      loaded = List.copyOf(loaded);
      skipped = List.copyOf(skipped);
    }
  }

  /**
   * The promotion has failed, and no role has changed.
   *
   * @param retryAtMs from when the supervisor may choose the node again
   */
  @EventType(name = "fleet.promotion-reverted")
  record PromotionReverted(NodeId node, String reason, long retryAtMs) implements FleetEvent {}

  /**
   * The node holds the role under this term. The sclerotium that it replaces is demoted just
   * before, in the same write.
   */
  @EventType(name = "fleet.sclerotium-promoted")
  record SclerotiumPromoted(
      NodeId node, long term, NodeKind kind, @Nullable NodeId replaces, RoleReason reason)
      implements OfKind {}

  /**
   * The node is a rhizomorph under this term.
   *
   * @param restUntilMs before this time, only a loss or a request promotes the node again
   */
  @EventType(name = "fleet.sclerotium-demoted")
  record SclerotiumDemoted(
      NodeId node, long term, RoleReason reason, String detail, long restUntilMs)
      implements OfKind {}

  /** These are the fleet's first witnesses, or those that the root has appointed. */
  @EventType(name = "fleet.witnesses-adopted")
  record WitnessesAdopted(WitnessSet witnesses) implements FleetEvent {}

  /** The witnesses are asked to hand over to these nodes. */
  @EventType(name = "fleet.witnesses-proposed")
  record WitnessesProposed(List<NodeId> nodes) implements FleetEvent {
    /** Copies the list. */
    public WitnessesProposed {
      nodes = List.copyOf(nodes);
    }
  }

  /** A majority of the witnesses has signed the proposal. */
  @EventType(name = "fleet.witnesses-granted")
  record WitnessesGranted(WitnessGrant grant) implements FleetEvent {}
}
