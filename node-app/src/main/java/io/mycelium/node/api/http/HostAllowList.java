package io.mycelium.node.api.http;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The host names that a request may name. This prevents DNS rebinding, by which a web page could
 * reach the API on loopback.
 */
final class HostAllowList {
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-fA-F:.]+]");

  private final Set<String> allowed;

  HostAllowList(Set<String> configured) {
    Set<String> all = new HashSet<>(Set.of("localhost", "127.0.0.1", "[::1]"));
    configured.forEach(host -> all.add(host.toLowerCase(Locale.ROOT)));
    allowed = Set.copyOf(all);
  }

  /** Over TLS any IP address is allowed too: probes and scrapers use it. */
  boolean allows(String hostHeader, boolean secure) {
    int port = hostHeader.lastIndexOf(':');
    String host = port > hostHeader.lastIndexOf(']') ? hostHeader.substring(0, port) : hostHeader;
    return allowed.contains(host.toLowerCase(Locale.ROOT))
        || (secure && (allowed.contains("*") || IP_ADDRESS.matcher(host).matches()));
  }
}
