package io.mycelium.services.network;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Members;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The addresses of the fleet's nodes by node id; empty for a name that does not resolve. */
record FleetAddresses(String self, Map<String, Optional<InetAddress>> nodes) {
  static FleetAddresses of(ComponentContext context) {
    Map<String, Optional<InetAddress>> nodes = new TreeMap<>();
    for (Members.Member member : context.members().all()) {
      nodes.put(
          member.node().value(),
          context.endpoints().host(member.node()).flatMap(FleetAddresses::resolve));
    }
    return new FleetAddresses(context.node().value(), nodes);
  }

  private static Optional<InetAddress> resolve(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  List<String> version4() {
    return nodes.values().stream()
        .flatMap(Optional::stream)
        .filter(Inet4Address.class::isInstance)
        .map(InetAddress::getHostAddress)
        .toList();
  }

  /** The other members that are in the fleet; a node that has left loses its access. */
  List<NodePlan.Peer> peers(Allocation allocation) {
    List<NodePlan.Peer> peers = new ArrayList<>();
    allocation
        .members()
        .forEach(
            (node, member) -> {
              if (!node.equals(self) && nodes.containsKey(node)) {
                peers.add(new NodePlan.Peer(member.key(), member.address(), endpoint(node)));
              }
            });
    return peers;
  }

  /** Refuses to join beside a member on the same machine, whose interface has the same name. */
  void requireOwnMachine(Allocation allocation) {
    String here = endpoint(self);
    if (!allocation.members().containsKey(self)
        && !here.isEmpty()
        && peers(allocation).stream().anyMatch(peer -> peer.endpoint().equals(here))) {
      throw new IllegalStateException(
          "another node at %s is in the overlay: run network.serve on one node of each machine"
              .formatted(here));
    }
  }

  private String endpoint(String node) {
    return nodes
        .getOrDefault(node, Optional.empty())
        .map(
            at ->
                at instanceof Inet4Address ? at.getHostAddress() : "[" + at.getHostAddress() + "]")
        .orElse("");
  }
}
