package io.mycelium.actors.worker;

import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.actors.fleet.Membership.ClusterMember;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/** The messages between the {@link GatewayExchange}s of members. */
public sealed interface GatewayMessage extends WireMessage {
  /**
   * A gateway's report on one worker.
   *
   * @param card the worker's signed card
   * @param session counts the connections of the worker's process
   * @param revision counts the reports of this session
   * @param version of the worker's program
   * @param open whether the session still lasts
   */
  record Report(
      byte[] card,
      long session,
      long revision,
      String version,
      List<Capability> capabilities,
      NodeOffer offer,
      boolean open) {}

  /** Reports of the sender's sessions; a gateway repeats each now and then. */
  record Sessions(ActorRef<GatewayMessage> gateway, List<Report> reports)
      implements GatewayMessage {}

  /** Sends an encoded frame to a worker, unless that session has ended. */
  record Deliver(NodeId worker, long incarnation, long session, byte[] frame)
      implements GatewayMessage {}

  /** Runs an API request on a worker. */
  record Relay(NodeId worker, RelayEndpoint.Call call) implements GatewayMessage {}

  /** The entity of this node has changed its standing, or has stopped; its gateway asks it. */
  record StandingChanged(NodeId worker) implements GatewayMessage {}

  /** Asks which of these incarnations have had no grant for longer than their lease. */
  record AskSilent(long round, Map<NodeId, Long> incarnations, ActorRef<GatewayMessage> replyTo)
      implements GatewayMessage {}

  /** The answer to {@link AskSilent}. */
  record Silent(long round, ClusterMember member, Set<NodeId> workers) implements GatewayMessage {}
}
