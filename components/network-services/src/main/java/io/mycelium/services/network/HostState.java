package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.support.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The interfaces, IPv4 routes and nftables tables of a machine.
 *
 * @param owner the alias of this node's interfaces, and the beginning of its tables' names
 * @param tables the names of the tables of the family {@code inet}
 */
record HostState(String owner, Map<String, Link> links, List<Route> routes, Set<String> tables) {
  private static final String TABLE_LINE = "table inet ";

  /**
   * An interface.
   *
   * @param addresses with their prefix lengths; those that will expire also have a remark
   */
  record Link(String alias, boolean up, long mtu, List<String> addresses) {}

  /** A route, or an address of the machine. */
  record Route(Subnet to, String link) {}

  /** Reads three outputs of {@code ip -json}, and that of {@code nft list tables}. */
  static HostState parse(
      String owner, String interfaces, String addresses, String routes, String tables) {
    Map<String, List<String>> assigned = new HashMap<>();
    for (Fields link : items(addresses)) {
      assigned.put(
          link.printed("ifname"),
          link.objects("addr_info").stream().map(HostState::address).toList());
    }
    Map<String, Link> links = new HashMap<>();
    for (Fields link : items(interfaces)) {
      links.put(
          link.printed("ifname"),
          new Link(
              link.printed("ifalias"),
              link.values().get("flags") instanceof List<?> flags && flags.contains("UP"),
              link.values().get("mtu") instanceof Long mtu ? mtu : 0,
              assigned.getOrDefault(link.printed("ifname"), List.of())));
    }
    return new HostState(
        owner,
        links,
        items(routes).stream()
            .filter(route -> !route.printed("dst").equals("default"))
            .map(route -> new Route(Subnet.parse(route.printed("dst")), route.printed("dev")))
            .toList(),
        tables
            .lines()
            .filter(line -> line.startsWith(TABLE_LINE))
            .map(line -> line.substring(TABLE_LINE.length()).strip())
            .collect(Collectors.toSet()));
  }

  private static String address(Fields address) {
    return address.printed("local")
        + "/"
        + address.printed("prefixlen")
        + (address.values().containsKey("dynamic") ? " expires" : "");
  }

  private static List<Fields> items(String array) {
    return Fields.of(("{\"items\":" + array + "}").getBytes(UTF_8)).objects("items");
  }

  /** The name of this node's table for an overlay. */
  String table(String overlay) {
    return owner + "-" + overlay;
  }

  /** The interface of an overlay, if this node has created it. */
  Optional<Link> own(String overlay) {
    return Optional.ofNullable(links.get(Overlay.LINK_PREFIX + overlay))
        .filter(link -> link.alias().equals(owner));
  }

  /** The overlays for which this node has created an interface or a table. */
  Set<String> overlays() {
    return Stream.concat(
            endings(links.keySet(), Overlay.LINK_PREFIX).filter(name -> own(name).isPresent()),
            endings(tables, table("")))
        .collect(Collectors.toSet());
  }

  private static Stream<String> endings(Set<String> names, String prefix) {
    return names.stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .filter(Overlay::isName);
  }
}
