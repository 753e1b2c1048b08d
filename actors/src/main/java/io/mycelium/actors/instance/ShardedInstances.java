package io.mycelium.actors.instance;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.node.NodeInstances;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.InstanceId;

/** Sends messages to the {@link ComponentActor} entities of one node. */
public record ShardedInstances(NodeId node, Entities entities) implements NodeInstances {
  /** Sends a command to the instance of a component. */
  public void tell(ComponentId component, ComponentCommand command) {
    entities.tell(ComponentActor.KEY, new InstanceId(node, component).toString(), command);
  }

  @Override
  public void probe(ComponentId component) {
    tell(component, new ComponentCommand.StillHere());
  }

  @Override
  public void registered(ComponentId component, long incarnation) {
    tell(component, new ComponentCommand.Registered(incarnation));
  }

  @Override
  public void refused(ComponentId component, String reason) {
    tell(component, new ComponentCommand.RegistrationRefused(reason));
  }

  @Override
  public void started(ComponentId component, long incarnation) {
    tell(component, new ComponentCommand.Incarnated(incarnation));
  }

  @Override
  public void lost(ComponentId component, long incarnation) {
    tell(component, new ComponentCommand.Lost(incarnation));
  }
}
