package io.mycelium.services.network;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what a node must change for an overlay, and what forbids that. */
final class NodePlan {
  /** Shorter prefixes stand in for a default route, as those of VPN clients do. */
  private static final int MIN_ROUTE_PREFIX = 8;

  private NodePlan() {}

  /** The changes in their order. The rules are in place before any packet can arrive. */
  enum Step {
    CREATE("create the interface"),
    RULES("set the firewall rules"),
    LINK("set the MTU and bring the interface up"),
    PEERS("set the key, port and peers"),
    ADDRESS("assign the address and route");

    final String text;

    Step(String text) {
      this.text = text;
    }
  }

  /** Another node; {@code endpoint} is empty if its name does not resolve. */
  record Peer(String key, String address, String endpoint) {}

  /** What a node should have for an overlay. */
  record Wanted(Overlay overlay, String address, OverlayKeys.Key key, List<Peer> peers) {
    String addressWithPrefix() {
      return address + "/" + overlay.subnet().prefix();
    }

    /** The input of {@code wg syncconf}, which holds the private key. */
    String configuration() {
      List<String> lines =
          new ArrayList<>(
              List.of("[Interface]", "PrivateKey=" + key.secret(), "ListenPort=" + overlay.port()));
      for (Peer peer : peers) {
        lines.addAll(List.of("[Peer]", "PublicKey=" + peer.key(), "PersistentKeepalive=25"));
        lines.add("AllowedIPs=" + peer.address() + "/32");
        if (!peer.endpoint().isEmpty()) {
          lines.add("Endpoint=" + peer.endpoint() + ":" + overlay.port());
        }
      }
      return String.join("\n", lines) + "\n";
    }
  }

  /** What a node has for an overlay; {@code rules} is the listing of its table. */
  record Actual(HostState host, Device device, String rules) {}

  /** What was applied last, and how nft listed the table then. */
  record Applied(Wanted wanted, String rules) {}

  /** The steps that lead to what is wanted; none if nothing has changed or drifted. */
  static Set<Step> steps(Wanted wanted, Actual actual, @Nullable Applied last) {
    Overlay overlay = wanted.overlay();
    HostState.Link link = actual.host().own(overlay.name()).orElse(null);
    if (link == null) {
      return EnumSet.allOf(Step.class);
    }
    Set<Step> steps = EnumSet.noneOf(Step.class);
    if (last == null
        || !last.rules().equals(actual.rules())
        || !last.wanted().overlay().allow().equals(overlay.allow())
        || !last.wanted().address().equals(wanted.address())) {
      steps.add(Step.RULES);
    }
    if (!link.up() || link.mtu() != overlay.mtu()) {
      steps.add(Step.LINK);
    }
    // Endpoints are compared with what was applied, since WireGuard follows a peer that roams.
    if (last == null
        || !last.wanted().peers().equals(wanted.peers())
        || !matches(actual.device(), wanted)) {
      steps.add(Step.PEERS);
    }
    if (!link.addresses().equals(List.of(wanted.addressWithPrefix()))
        || !isRouted(overlay, actual)) {
      steps.add(Step.ADDRESS);
    }
    return steps;
  }

  private static boolean matches(Device device, Wanted wanted) {
    Map<String, String> peers = new HashMap<>();
    wanted.peers().forEach(peer -> peers.put(peer.key(), peer.address() + "/32"));
    return device.publicKey().equals(wanted.key().publicKey())
        && device.port() == wanted.overlay().port()
        && device.peers().equals(peers);
  }

  private static boolean isRouted(Overlay overlay, Actual actual) {
    return actual.host().routes().contains(new HostState.Route(overlay.subnet(), overlay.link()));
  }

  /**
   * Why the overlay can't be set up here; empty if it can. Once its route is in place, later
   * overlaps don't keep its rules and peers from being updated.
   *
   * @param fleet the IPv4 addresses of the fleet's nodes
   */
  static Optional<String> conflict(Overlay overlay, Actual actual, Collection<String> fleet) {
    HostState host = actual.host();
    if (host.links().containsKey(overlay.link()) && host.own(overlay.name()).isEmpty()) {
      return Optional.of(
          "the interface %s exists, and this node did not create it: choose another name"
              .formatted(overlay.link()));
    }
    if (isRouted(overlay, actual)) {
      return Optional.empty();
    }
    Subnet subnet = overlay.subnet();
    Stream<String> routes =
        host.routes().stream()
            .filter(route -> route.to().prefix() >= MIN_ROUTE_PREFIX)
            .filter(route -> !route.link().equals(overlay.link()) && route.to().overlaps(subnet))
            .map(route -> ("the route " + route.to() + " " + route.link()).strip());
    Stream<String> nodes =
        fleet.stream()
            .filter(address -> subnet.overlaps(Subnet.parse(address)))
            .map(address -> "the node at " + address);
    return Stream.concat(routes, nodes)
        .findFirst()
        .map(other -> "subnet %s overlaps %s: choose another".formatted(subnet, other));
  }
}
