package io.mycelium.actors.instance;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Hands that remember their orders and do nothing by themselves. */
final class RecordingAgent implements AgentPort {
  private volatile NodeId node;
  private final List<AgentCommand> orders = new CopyOnWriteArrayList<>();
  private final AtomicLong incarnation = new AtomicLong(1);

  RecordingAgent(NodeId node) {
    this.node = node;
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
    return Map.of("of", component.value());
  }

  /** From now on this is the agent of another node. */
  void belongTo(NodeId other) {
    node = other;
  }

  void startAnew() {
    incarnation.incrementAndGet();
  }

  @Override
  public void tell(AgentCommand order) {
    orders.add(order);
  }

  /** The orders of one kind so far, in order. */
  <T extends AgentCommand> List<T> orders(Class<T> kind) {
    return orders.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** How many leases they were told of, each time. */
  List<Integer> holds() {
    return orders(AgentCommand.Hold.class).stream().map(AgentCommand.Hold::leases).toList();
  }

  void clear() {
    orders.clear();
  }
}
