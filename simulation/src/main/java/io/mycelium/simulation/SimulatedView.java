package io.mycelium.simulation;

import io.mycelium.actors.capability.CapabilityBoard;
import io.mycelium.actors.fleet.Membership;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.api.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** One process's view of the members and their cards, which lags behind like gossip. */
final class SimulatedView implements FleetViews {
  private final NodeProcess process;
  private final Map<NodeId, FleetView.NodeFacts> cards = new TreeMap<>();
  private final List<Runnable> listeners = new ArrayList<>();
  final CapabilityBoard capabilities = new CapabilityBoard();
  private final List<Consumer<Membership.ClusterMember>> removals = new ArrayList<>();

  /** Since when each node is reachable and not drained in this view. */
  final Map<NodeId, Long> eligibleSinceMs = new TreeMap<>();

  private List<FleetView.NodeFacts> nodes = List.of();

  SimulatedView(NodeProcess process) {
    this.process = process;
  }

  /** One round, which brings each card with a chance of a half. */
  void gossip() {
    World world = process.world;
    List<FleetView.NodeFacts> now = new ArrayList<>();
    for (NodeProcess member : world.cluster.members) {
      if (member.card != null
          && member.reaches(process)
          && world.time.draw(process.uid * 100 + member.uid, 2) == 0) {
        cards.put(member.machine.id, member.card);
        capabilities.putOffer(member.machine.id, member.machine.offer());
      }
      FleetView.NodeFacts card = cards.get(member.machine.id);
      if (card != null) {
        long silentMs = world.time.millis() - Math.min(member.heardAtMs, process.heardAtMs);
        boolean reachable = member.equals(process) || silentMs < SimulatedCluster.UNREACHABLE_MS;
        now.add(
            new FleetView.NodeFacts(
                card.node(),
                card.incarnation(),
                card.kind(),
                card.zone(),
                card.capacity(),
                card.holdings(),
                reachable,
                card.drained()));
      }
    }
    now.addAll(process.gateway.facts());
    now.sort(Comparator.comparing(FleetView.NodeFacts::node));
    if (!now.equals(nodes)) {
      nodes = List.copyOf(now);
      List<NodeId> eligible =
          now.stream().filter(is -> is.reachable() && !is.drained()).map(is -> is.node()).toList();
      eligibleSinceMs.keySet().retainAll(eligible);
      eligible.forEach(node -> eligibleSinceMs.putIfAbsent(node, world.time.millis()));
      List.copyOf(listeners).forEach(Runnable::run);
    }
  }

  void removed(NodeProcess member) {
    List.copyOf(removals).forEach(listener -> listener.accept(member(member)));
  }

  @Override
  public FleetView current() {
    return new FleetView(nodes, process.world.releases, FleetView.Load.NONE, capabilities);
  }

  @Override
  public FleetViews.Subscription subscribe(Runnable changed) {
    listeners.add(changed);
    return () -> listeners.remove(changed);
  }

  Membership membership() {
    return new Membership() {
      @Override
      public Set<Membership.ClusterMember> current() {
        return process.world.cluster.members.stream()
            .map(SimulatedView::member)
            .collect(Collectors.toSet());
      }

      @Override
      public Membership.Subscription subscribe(Consumer<Membership.ClusterMember> removed) {
        removals.add(removed);
        return () -> removals.remove(removed);
      }
    };
  }

  private static Membership.ClusterMember member(NodeProcess process) {
    return new Membership.ClusterMember(process.machine.id, process.uid);
  }
}
