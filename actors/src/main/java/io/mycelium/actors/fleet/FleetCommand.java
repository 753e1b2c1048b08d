package io.mycelium.actors.fleet;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.node.NodeDescription;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.witness.Endorsement;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The commands of {@link FleetSupervisor}. */
public sealed interface FleetCommand extends WireMessage {

  /**
   * A node has started and received its incarnation; may be repeated.
   *
   * @param kind the node's configured kind
   * @param memberUid the uid of its cluster address, by which its removal is recognized
   */
  record NodeJoined(
      NodeId node, long incarnation, NodeKind kind, long memberUid, ActorRef<FleetReply> replyTo)
      implements FleetCommand {}

  /** This incarnation of a node is permanently gone; may be repeated. */
  record MemberRemoved(NodeId node, long incarnation) implements FleetCommand {}

  /** This incarnation of a worker has ended; ignored unless it is the recorded one. */
  record WorkerGone(NodeId node, long incarnation) implements FleetCommand {}

  /** Drops a removed worker; ignored until its loss is acknowledged, and may be repeated. */
  record ForgetWorker(NodeId node) implements FleetCommand {}

  /** Drops a revoked node; ignored until it has ended and has no role, and may be repeated. */
  record ForgetMember(NodeId node) implements FleetCommand {}

  /** This process of a node has left the cluster. */
  record MemberGone(NodeId node, long memberUid) implements FleetCommand {}

  /** Asks for a description of the fleet. */
  record Describe(ActorRef<FleetReply> replyTo) implements FleetCommand {}

  /** Stops the entity before its shard moves. */
  record Stop() implements FleetCommand {}

  /** The commands that concern the role of sclerotium. */
  sealed interface OfRoles extends FleetCommand {}

  /** Sets the number of sclerotia that the fleet keeps; may be repeated. */
  record Configure(int sclerotia, Cause cause, ActorRef<RoleReply> replyTo) implements OfRoles {}

  /**
   * Makes a node a sclerotium; may be repeated.
   *
   * @param replaces the sclerotium that gives up the role; null lets the supervisor choose
   */
  record Promote(
      NodeId node,
      @Nullable NodeId replaces,
      boolean dedicated,
      Cause cause,
      ActorRef<RoleReply> replyTo)
      implements OfRoles {}

  /** Makes a sclerotium a rhizomorph; may be repeated. */
  record Demote(NodeId node, Cause cause, ActorRef<RoleReply> replyTo) implements OfRoles {}

  /** Asks for the role and the readiness of every node. */
  record DescribeRoles(ActorRef<RoleReply> replyTo) implements OfRoles {}

  /**
   * The report that every node sends each second; answered only with news of the witnesses.
   *
   * @param restarting the nodes that the warden of the sender's machine is starting
   * @param witnesses the last witness set that the node has verified
   * @param endorsement the node's signature on the successors of that set; null for none
   */
  record Report(
      NodeId node,
      long memberUid,
      Vitals vitals,
      Set<NodeId> restarting,
      WitnessSet witnesses,
      @Nullable Endorsement endorsement,
      ActorRef<RoleReply> replyTo)
      implements OfRoles {}

  /** Asks for the grants that follow a set of witnesses; for workers, which do not report. */
  record AskWitnesses(WitnessSet known, ActorRef<RoleReply> replyTo) implements OfRoles {}

  /** Internal timer: compares the actual sclerotia with the configured ones. */
  record Review() implements OfRoles {}

  /** Internal: the reply of an instance on the candidate for promotion. */
  record FromInstance(LeaseReply reply) implements OfRoles {}

  /** The messages that the supervisor sends only to itself. */
  sealed interface Private extends FleetCommand {}

  /** The reply of a {@code NodeActor} to {@code Describe}. */
  record FromNode(NodeDescription node) implements Private {}

  /** Timer: resends unacknowledged changes to the next few {@code NodeActor}s. */
  record Tell() implements Private {}

  /** Timer: compares the known nodes with the cluster's members. */
  record Sweep() implements Private {}
}
