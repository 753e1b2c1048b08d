package io.mycelium.node.boot;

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
 * The way to the agent of this node for those that are made before it: entities may wake with the
 * first shard, and the agent needs entities to begin. What is said early is kept.
 */
final class AgentLine implements AgentPort {
  private final NodeId node;
  private final AtomicLong incarnation;
  private final LiveSettings values;
  private final List<NodeAgent.Command> early = new ArrayList<>();
  private @Nullable ActorRef<NodeAgent.Command> agent;

  AgentLine(NodeId node, AtomicLong incarnation, LiveSettings values) {
    this.node = node;
    this.incarnation = incarnation;
    this.values = values;
  }

  synchronized void connect(ActorRef<NodeAgent.Command> started) {
    agent = started;
    early.forEach(started::tell);
    early.clear();
  }

  void describe(UnaryOperator<CardFacts> change) {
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
