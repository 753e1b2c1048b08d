package io.mycelium.machine.egress;

import io.mycelium.distribution.source.access.Credentials;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.fleet.client.ApiRoutes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds a command's route to a member. The environment's proxy may be meant for the Internet only,
 * so it is used only if it opens a tunnel to a member that takes no direct connection.
 */
public record CommandRoutes(Egress egress) implements ApiRoutes.Finder {
  private static final Duration DIRECT_LIMIT = Duration.ofSeconds(1);
  private static final int HTTPS_PORT = 443;

  @Override
  public Optional<ApiRoutes.Tunnel> find(URI node) throws IOException {
    URI target =
        URI.create(
            "https://" + node.getHost() + ":" + (node.getPort() < 0 ? HTTPS_PORT : node.getPort()));
    if (!egress.hasProxy(target)) {
      return Optional.empty();
    }
    CompletableFuture<Boolean> direct =
        CompletableFuture.supplyAsync(() -> connects(target), Thread::startVirtualThread);
    if (direct
        .copy()
        .completeOnTimeout(false, DIRECT_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .join()) {
      return Optional.empty();
    }
    egress.open(new Egress.Route(target, true)).close();
    ProxyTunnel tunnel = egress.tunnel(target);
    return direct.getNow(false)
        ? Optional.empty()
        : Optional.of(
            new ApiRoutes.Tunnel(
                InetSocketAddress.createUnresolved(
                    tunnel.proxy().getHost(), Proxies.port(tunnel.proxy())),
                tunnel.login().map(Credentials::basic)));
  }

  private boolean connects(URI target) {
    try {
      egress.open(new Egress.Route(target, false)).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
