package io.mycelium.distribution.source;

import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.source.access.NoProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The addresses to which a source may direct a node: any on its own host and port, and the hosts
 * that the operator has named. Never from https to http, and never into a network that the source
 * itself is not in, or a server could make a node call machines that only the node can reach.
 */
final class HostRules {
  /** In place of a name, allows every host. The rules on networks and https still hold. */
  static final String ANY = "*";

  /** Looks up the addresses of a host. */
  @FunctionalInterface
  interface Lookup {
    InetAddress[] addresses(String host) throws IOException;
  }

  private enum Reach {
    PUBLIC,
    PRIVATE,
    LINK_LOCAL,
    LOOPBACK
  }

  private final URI home;
  private final Set<String> hosts;
  private final Lookup lookup;
  private final Predicate<URI> isProxied;

  /**
   * The rules of a source.
   *
   * @param hosts names, or {@code *.suffix} for all names below one
   * @param isProxied whether an address is reached through a proxy
   */
  HostRules(URI home, Set<String> hosts, Lookup lookup, Predicate<URI> isProxied) {
    this.isProxied = isProxied;
    this.home = home;
    this.hosts = hosts;
    this.lookup = lookup;
  }

  /** Whether an address is on the host and port of the source, which alone sees its login. */
  boolean isHome(URI address) {
    return home.getScheme().equalsIgnoreCase(address.getScheme())
        && home.getHost().equalsIgnoreCase(address.getHost())
        && port(home) == port(address);
  }

  /**
   * Resolves and checks an address to which a server directs this node.
   *
   * @param what the verb for the error message, for example {@code redirects}
   * @throws SourceException if the address is not allowed
   */
  URI follow(URI from, String location, String what) {
    URI to;
    try {
      to = from.resolve(Addresses.parse(location));
    } catch (IllegalArgumentException e) {
      throw new SourceException("%s %s, but %s".formatted(from, what, e.getMessage()), e);
    }
    if (!isWeb(to)) {
      throw new SourceException("%s %s to %s, which is not an HTTP URL".formatted(from, what, to));
    }
    if (isHome(to)) {
      return to;
    }
    if (from.getScheme().equalsIgnoreCase("https") && !to.getScheme().equalsIgnoreCase("https")) {
      throw new SourceException("%s %s from https to %s".formatted(from, what, to));
    }
    if (!isNamed(to.getHost())) {
      throw new SourceException(
          "%s %s to another host, %s: add it to 'hosts' of the source if this is intended"
              .formatted(from, what, to));
    }
    requireReach(from, to, what);
    return to;
  }

  /** Checks the target of an earlier redirect again, since its name may have a new address. */
  URI again(URI from, URI to) {
    if (!isHome(to) && !isProxied.test(to)) {
      requireReach(from, to, "redirects");
    }
    return to;
  }

  private boolean isNamed(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    return hosts.contains(ANY)
        || hosts.stream()
            .map(each -> each.toLowerCase(Locale.ROOT))
            .anyMatch(
                each ->
                    each.startsWith("*.") ? name.endsWith(each.substring(1)) : name.equals(each));
  }

  static boolean isWeb(URI address) {
    return address.getHost() != null
        && ("http".equalsIgnoreCase(address.getScheme())
            || "https".equalsIgnoreCase(address.getScheme()));
  }

  private void requireReach(URI from, URI to, String what) {
    // The JDK keeps a lookup for some seconds, so the connection goes to what was judged here.
    Set<Reach> allowed = reach(home);
    allowed.add(Reach.PUBLIC);
    Set<Reach> wanted = reach(to);
    if (!allowed.containsAll(wanted)) {
      throw new SourceException(
          "%s %s to %s, which is in a network of the kind %s, unlike the source"
              .formatted(from, what, to, wanted));
    }
  }

  private Set<Reach> reach(URI address) {
    try {
      List<Reach> reached =
          Arrays.stream(lookup.addresses(address.getHost())).map(HostRules::reach).toList();
      Set<Reach> kinds = EnumSet.noneOf(Reach.class);
      kinds.addAll(reached);
      return kinds;
    } catch (IOException e) {
      if (isProxied.test(address)) {
        // Only the proxy can resolve the name, so its own rules must keep it out of its network.
        return EnumSet.of(NoProxy.isLoopback(address.getHost()) ? Reach.LOOPBACK : Reach.PUBLIC);
      }
      throw new SourceException("%s has no address: %s".formatted(address.getHost(), e), e);
    }
  }

  private static Reach reach(InetAddress address) {
    byte[] bytes = address.getAddress();
    int first = bytes[0] & 0xff;
    int second = bytes[1] & 0xff;
    boolean uniqueLocal = bytes.length == 16 && (first & 0xfe) == 0xfc;
    boolean sharedByCarriers = bytes.length == 4 && first == 100 && (second & 0xc0) == 64;
    if (address.isLoopbackAddress() || address.isAnyLocalAddress()) {
      return Reach.LOOPBACK;
    }
    if (address.isLinkLocalAddress() || address.isMulticastAddress()) {
      return Reach.LINK_LOCAL;
    }
    return address.isSiteLocalAddress() || uniqueLocal || sharedByCarriers
        ? Reach.PRIVATE
        : Reach.PUBLIC;
  }

  private static int port(URI address) {
    if (address.getPort() >= 0) {
      return address.getPort();
    }
    return "https".equalsIgnoreCase(address.getScheme()) ? 443 : 80;
  }
}
