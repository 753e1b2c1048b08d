package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.Map;

/** The node agent of this JVM, as the instances of its node see it. */
public interface AgentPort {
  /** Whose hands they are; an instance of another node gives them no orders. */
  NodeId node();

  /** The present start of that node; 0 before the node has told it. */
  long incarnation();

  /** The keys that the operator has set there for a component, each with where; no values. */
  Map<String, String> settings(ComponentId component);

  /** Gives an order; the answer comes as {@link AgentReport}. Never blocks. */
  void tell(AgentCommand order);
}
