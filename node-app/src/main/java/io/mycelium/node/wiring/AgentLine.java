package io.mycelium.node.wiring;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.instance.AgentCommand;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.node.setting.LiveSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The port to this node's agent. Entities may wake with the first shard, before the agent has
 * started, so early commands are kept.
 */
public final class AgentLine implements AgentPort {
  private final NodeId node;
  private final AtomicLong incarnation = new AtomicLong();
  private final LiveSettings values;
  private final List<NodeAgent.Command> early = new ArrayList<>();
  private @Nullable ActorRef<NodeAgent.Command> agent;

  AgentLine(NodeId node, LiveSettings values) {
    this.node = node;

    this.values = values;
  }

  /** Starts the agent, and hands it the early commands. */
  public ActorRef<NodeAgent.Command> start(NodeContext context, NodeAgent.Parts parts) {
    ActorRef<NodeAgent.Command> started =
        context.spawn("node-agent", NodeAgent.create(incarnation, parts));
    synchronized (this) {
      agent = started;
      early.forEach(started::tell);
      early.clear();
    }
    return started;
  }

  /** Changes the node's card. */
  public void describe(UnaryOperator<CardFacts> change) {
    tell(new NodeAgent.Command.Describe(change));
  }

  private synchronized void tell(NodeAgent.Command command) {
    if (agent == null) {
      early.add(command);
    } else {
      agent.tell(command);
    }
  }

  @Override
  public NodeId node() {
    return node;
  }

  @Override
  public long incarnation() {
    return incarnation.get();
  }

  @Override
  public Map<String, String> settings(ComponentId component) {
    return values.origins(component);
  }

  @Override
  public void tell(AgentCommand order) {
    tell(new NodeAgent.Command.Order(order));
  }
}
