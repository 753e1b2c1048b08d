package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/** The agent of a node as its instances see it: that of this JVM, or a worker's. */
public interface AgentPort {
  /** The node of the agent; an instance of another node gives it no orders. */
  NodeId node();

  /** Whether orders can reach the agent of this node now. */
  default boolean isOn(NodeId node) {
    return node().equals(node);
  }

  /** The recipient of commands for the runner that the agent has reported for a leased slot. */
  default ActorRef<RunnerCommand> runner(Lease lease, ActorRef<RunnerCommand> reported) {
    return reported;
  }

  /** The current incarnation of that node; 0 until it is known. */
  long incarnation();

  /** The keys that the operator has set there for a component, each with where; no values. */
  Map<String, String> settings(ComponentId component);

  /** Gives an order; the answer comes as {@link AgentReport}. Never blocks. */
  void tell(AgentCommand order);
}
