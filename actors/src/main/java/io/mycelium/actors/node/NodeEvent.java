package io.mycelium.actors.node;

import io.mycelium.api.ComponentId;
import io.mycelium.runtime.event.EventType;

/** The events of {@link NodeActor}. */
public sealed interface NodeEvent {
  /** A process of the node has started; older incarnations are void. */
  @EventType(name = "node.started")
  record Started(long incarnation, String start, NodeKind kind, String zone, Capacity capacity)
      implements NodeEvent {}

  /** The node has an instance of this component. */
  @EventType(name = "node.instance-listed")
  record InstanceListed(ComponentId component) implements NodeEvent {}

  /** Nothing of this component is on the node any more. */
  @EventType(name = "node.instance-unlisted")
  record InstanceUnlisted(ComponentId component) implements NodeEvent {}

  /** The node's capacity has changed. */
  @EventType(name = "node.capacity-changed")
  record CapacityChanged(Capacity capacity) implements NodeEvent {}

  /** The node takes no new tasks. */
  @EventType(name = "node.drained")
  record Drained() implements NodeEvent {}

  /** The node takes new tasks again. */
  @EventType(name = "node.resumed")
  record Resumed() implements NodeEvent {}

  /** The node has another kind under this term. */
  @EventType(name = "node.kind-changed")
  record KindChanged(NodeKind kind, long term) implements NodeEvent {}

  /** This incarnation is being stopped on purpose; its loss follows. */
  @EventType(name = "node.stopping")
  record Stopping(long incarnation) implements NodeEvent {}

  /** This incarnation of the node is lost. */
  @EventType(name = "node.lost")
  record Lost(long incarnation) implements NodeEvent {}

  /** A command with an outdated incarnation or term was refused. */
  @EventType(name = "node.stale-refused")
  record StaleRefused(String command, String number, long given, long known) implements NodeEvent {}
}
