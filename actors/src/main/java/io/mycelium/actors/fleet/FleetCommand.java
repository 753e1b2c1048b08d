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

/** What the supervisor of the fleet is told. */
public sealed interface FleetCommand extends WireMessage {

  /**
   * A node has started and was given its incarnation; may be repeated.
   *
   * @param kind as the node was set up
   * @param memberUid the uid of its cluster address, by which its removal is recognized
   */
  record NodeJoined(
      NodeId node, long incarnation, NodeKind kind, long memberUid, ActorRef<FleetReply> replyTo)
      implements FleetCommand {}

  /** This start of a node is gone for good; may be repeated. */
  record MemberRemoved(NodeId node, long incarnation) implements FleetCommand {}

  /** This process of a node has left the cluster. */
  record MemberGone(NodeId node, long memberUid) implements FleetCommand {}

  /** How is the fleet? */
  record Describe(ActorRef<FleetReply> replyTo) implements FleetCommand {}

  /** Stops the entity: its shard moves. */
  record Stop() implements FleetCommand {}

  /** What concerns the role of sclerotium. */
  sealed interface OfRoles extends FleetCommand {}

  /** The fleet keeps this many sclerotia; may be repeated. */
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
   * Every node sends this each second, and is answered only if there is news of the witnesses.
   *
   * @param restarting the nodes that the warden of its machine is starting
   * @param witnesses the last set that the node has verified
   * @param endorsement its signature on the successors of that set; null for none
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

  /** Time to compare the sclerotia with the wanted ones; never sent by others. */
  record Review() implements OfRoles {}

  /** An instance on the candidate answered; never sent by others. */
  record FromInstance(LeaseReply reply) implements OfRoles {}

  /** What the supervisor tells itself; never sent by others. */
  sealed interface Private extends FleetCommand {}

  /** A node's entity said what it knows. */
  record FromNode(NodeDescription node) implements Private {}

  /** Time to tell the next few nodes what they have not acknowledged. */
  record Tell() implements Private {}

  /** Time to compare what is known with who is a member. */
  record Sweep() implements Private {}
}
