package io.mycelium.machine.egress;

import io.mycelium.distribution.source.access.Environment;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses and opens the routes from this machine to the ports of a member. */
public record Egress(ProxySettings settings, Environment environment) {
  /** No proxy, as between members. */
  public static final Egress DIRECT =
      new Egress(new ProxySettings(Optional.of(ProxySettings.NONE), Optional.empty()), _ -> null);

  /** The time for a connection, and again for a proxy's answer. */
  public static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);

  /** One way to the port of an {@code https} address. */
  public record Route(URI target, boolean proxied) {
    /** The target as HOST:PORT. */
    public String address() {
      return target.getHost() + ":" + target.getPort();
    }
  }

  /**
   * The routes to these addresses, best first. A proxy of the environment may be meant for sources
   * only, so the direct routes follow it. A proxy of the settings is the only way.
   */
  public List<Route> routes(List<URI> targets) {
    List<Route> proxied =
        targets.stream().filter(this::hasProxy).map(target -> new Route(target, true)).toList();
    return settings.address().isPresent() && !proxied.isEmpty()
        ? proxied
        : Stream.concat(proxied.stream(), targets.stream().map(target -> new Route(target, false)))
            .toList();
  }

  /** Whether a proxy is set for this address, even one that can't be used. */
  public boolean hasProxy(URI target) {
    try {
      return new Proxies(settings, environment).of(target).isPresent();
    } catch (IllegalArgumentException reportedByOpen) {
      return true;
    }
  }

  /** Connects; only a direct route looks the target's name up. Blocks. */
  public SocketChannel open(Route route) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      if (route.proxied()) {
        tunnel(route.target()).open(channel, route);
      } else {
        connect(channel, lookUp(route.target().getHost()), route.target().getPort());
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  ProxyTunnel tunnel(URI target) throws IOException {
    try {
      Proxies proxies = new Proxies(settings, environment);
      URI proxy = proxies.of(target).orElseThrow();
      return new ProxyTunnel(proxy, proxies.credentials(proxy));
    } catch (IllegalArgumentException e) {
      throw new IOException("the proxy can't be used: " + e.getMessage(), e);
    }
  }

  static InetAddress lookUp(String host) throws IOException {
    return HostAddresses.choose(List.of(InetAddress.getAllByName(host)));
  }

  static void connect(SocketChannel channel, InetAddress host, int port) throws IOException {
    channel.socket().connect(new InetSocketAddress(host, port), (int) CONNECT_LIMIT.toMillis());
  }
}
