package io.mycelium.distribution.source.access;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Matches addresses against {@code NO_PROXY}. It looks up no names. */
public final class NoProxy {
  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):(\\d{1,5})");
  private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");

  private NoProxy() {}

  /** Whether a host is this machine by its spelling alone. */
  public static boolean isLoopback(String host) {
    return isInDomain(host, "localhost")
        || literal(host).filter(ip -> ip.isLoopbackAddress() || ip.isAnyLocalAddress()).isPresent();
  }

  /** Whether a list of domains, IP addresses and CIDR networks, or {@code *}, has the address. */
  static boolean matches(String list, URI target) {
    return Stream.of(list.toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .anyMatch(entry -> entry.equals("*") || matchesEntry(entry, target));
  }

  private static boolean matchesEntry(String entry, URI target) {
    Matcher withPort = WITH_PORT.matcher(entry);
    if (!withPort.matches()) {
      return matchesHost(entry, target.getHost());
    }
    int usual = "https".equalsIgnoreCase(target.getScheme()) ? 443 : 80;
    return Integer.parseInt(withPort.group(2)) == (target.getPort() < 0 ? usual : target.getPort())
        && matchesHost(withPort.group(1), target.getHost());
  }

  private static boolean matchesHost(String entry, String host) {
    return literal(host)
        .map(ip -> isInNetwork(ip.getAddress(), entry))
        .orElseGet(() -> isInDomain(host, entry.replaceFirst("^\\*?\\.", "")));
  }

  private static boolean isInDomain(String host, String domain) {
    String name = "." + host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return name.endsWith("." + domain.replaceFirst("\\.$", ""));
  }

  private static boolean isInNetwork(byte[] address, String entry) {
    Matcher network = NETWORK.matcher(entry);
    if (!network.matches()) {
      return false;
    }
    int bits = address.length * Byte.SIZE;
    int free = network.group(2) == null ? 0 : bits - Integer.parseInt(network.group(2));
    return literal(network.group(1))
        .map(InetAddress::getAddress)
        .filter(base -> base.length == address.length)
        .map(base -> new BigInteger(1, base).xor(new BigInteger(1, address)))
        .filter(difference -> difference.bitLength() <= free)
        .isPresent();
  }

  private static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
