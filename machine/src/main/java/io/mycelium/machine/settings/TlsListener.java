package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS listener that serves the API to other machines, in addition to its loopback port.
 *
 * @param host the name or address by which clients reach the node
 * @param bind the address to listen on
 * @param port the port, 0 to let the system choose
 * @param allowedHosts the names that a request may use, besides IP addresses
 * @param context holds the node's key and certificate chain
 * @param dataPlane where connections of the data plane are passed on to; null to refuse them
 */
public record TlsListener(
    String host,
    String bind,
    int port,
    Set<String> allowedHosts,
    SSLContext context,
    @Nullable InetSocketAddress dataPlane) {
  /** The default port. */
  public static final int PORT = 7480;

  /** Refuses a port out of range, and a host that can't be part of a URL. */
  public TlsListener {
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "mycelium.api.port is %d, it must be within 0 to 65535".formatted(port));
    }
    var _ = url(host, port);
    allowedHosts = Set.copyOf(allowedHosts);
  }

  /** A listener for the API alone. */
  public TlsListener(
      String host, String bind, int port, Set<String> allowedHosts, SSLContext context) {
    this(host, bind, port, allowedHosts, context, null);
  }

  /** A copy that also serves the data plane of a node with an advertised address. */
  public TlsListener withDataPlaneOf(NodeAddress node) {
    if (!node.isAdvertised()) {
      return this;
    }
    InetAddress bound = InetAddress.ofLiteral(node.bind());
    InetAddress local = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
    return new TlsListener(
        host, bind, port, allowedHosts, context, new InetSocketAddress(local, node.dataPort()));
  }

  /** Reads {@code mycelium.api}; empty if no host is set. */
  public static Optional<TlsListener> from(Config config, SSLContext context) {
    Config api = config.getConfig("mycelium.api");
    String host = api.getString("host");
    String bind = api.getString("bind");
    if (host.isEmpty()) {
      if (!bind.isEmpty()) {
        throw new IllegalArgumentException(
            "mycelium.api.bind is '%s', but mycelium.api.host is empty; set it to the node's name"
                .formatted(bind));
      }
      return Optional.empty();
    }
    Set<String> allowed = new HashSet<>(api.getStringList("allowed-hosts"));
    allowed.add(host);
    return Optional.of(
        new TlsListener(host, bind.isEmpty() ? host : bind, api.getInt("port"), allowed, context));
  }

  public static URI url(String host, int port) {
    try {
      return new URI("https", null, host, port, null, null, null);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "mycelium.api.host is '%s', it must be a DNS name or an IP address".formatted(host), e);
    }
  }
}
