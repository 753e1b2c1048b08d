package io.mycelium.actors.node;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.WireMessage;
import io.mycelium.api.ComponentId;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of {@code NodeActor}. */
public sealed interface NodeCommand extends WireMessage {

  /**
   * A process of the node has started and asks for its incarnation; may be repeated.
   *
   * @param start identifies the process; a repetition with the same id is the same start
   * @param kind the configured kind: {@code RHIZOMORPH} or {@code DEDICATED_SCLEROTIUM}
   * @param zone the node's zone; empty for none
   */
  record Start(
      String start, NodeKind kind, String zone, Capacity capacity, ActorRef<NodeReply> replyTo)
      implements NodeCommand {}

  /** Lists an instance, which receives {@code ComponentCommand.Registered} in reply. */
  record Register(ComponentId component) implements NodeCommand {}

  /** Unlists an empty instance, and probes it again in case it has been used since. */
  record Unregister(ComponentId component) implements NodeCommand {}

  /** The node's capacity has changed. */
  record ChangeCapacity(long incarnation, Capacity capacity) implements NodeCommand {}

  /** Drains the node, so that it takes no new tasks, or resumes it. */
  record SetDrained(boolean drained, Cause cause, ActorRef<NodeReply> replyTo)
      implements NodeCommand {}

  /** Sets the node's kind, as the supervisor decided under this term. */
  record ChangeKind(NodeKind kind, long term, Cause cause, ActorRef<NodeReply> replyTo)
      implements NodeCommand {}

  /** This incarnation is being stopped on purpose; may be repeated. */
  record Stopping(long incarnation, ActorRef<NodeReply> replyTo) implements NodeCommand {}

  /** This incarnation of the node is lost; may be repeated. */
  record Lost(long incarnation, Cause cause) implements NodeCommand {}

  /** Asks for a description of the node. */
  record Describe(ActorRef<NodeDescription> replyTo) implements NodeCommand {}

  /** Stops before the shard moves. */
  record Stop() implements NodeCommand {}
}
