package io.mycelium.actors.node;

import io.mycelium.api.ComponentId;

/** The component instances of one node, as its {@link NodeActor} notifies them. */
public interface NodeInstances {
  /** Asks an instance whether it still needs its entry; it registers again or unregisters. */
  void probe(ComponentId component);

  /** Confirms a registration. */
  void registered(ComponentId component, long incarnation);

  /** Refuses a registration. */
  void refused(ComponentId component, String reason);

  /** Reports that the node has started as this incarnation. */
  void started(ComponentId component, long incarnation);

  /** Reports that this incarnation of the node is lost. */
  void lost(ComponentId component, long incarnation);
}
