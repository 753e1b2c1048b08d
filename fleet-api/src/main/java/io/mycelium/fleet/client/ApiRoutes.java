package io.mycelium.fleet.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers for each node whether a proxy leads to it, until a request to it fails. */
public final class ApiRoutes extends ProxySelector {
  /** Finds the route to a node. */
  @FunctionalInterface
  public interface Finder {
    /**
     * The proxy to use; empty for the JVM's own choice. Blocks.
     *
     * @throws IOException if a proxy was needed and has failed; the words have no password
     */
    Optional<Tunnel> find(URI node) throws IOException;
  }

  /** A proxy, and the value of {@code Proxy-Authorization} for it. */
  public record Tunnel(InetSocketAddress proxy, Optional<String> authorization) {
    @Override
    public String toString() {
      return "the proxy %s:%d".formatted(proxy.getHostString(), proxy.getPort());
    }
  }

  private final Finder finder;
  private final Map<String, CompletableFuture<Optional<Tunnel>>> routes = new ConcurrentHashMap<>();

  /** Of the last search for each node. */
  private final Map<String, String> notes = new ConcurrentHashMap<>();

  ApiRoutes(Finder finder) {
    this.finder = finder;
  }

  /** Searches on another thread, since requests share the result and any may be cancelled. */
  private Optional<Tunnel> to(URI node) {
    return "https".equalsIgnoreCase(node.getScheme())
        ? routes
            .computeIfAbsent(
                node.getAuthority(),
                _ -> CompletableFuture.supplyAsync(() -> find(node), Thread::startVirtualThread))
            .join()
        : Optional.empty();
  }

  private Optional<Tunnel> find(URI node) {
    try {
      Optional<Tunnel> tunnel = finder.find(node);
      notes.put(node.getAuthority(), tunnel.map(used -> " (through " + used + ")").orElse(""));
      return tunnel;
    } catch (IOException e) {
      notes.put(node.getAuthority(), "; " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Adds the proxy's login, which the JDK never sends through the tunnel. Blocks. */
  HttpRequest withLogin(HttpRequest.Builder request) {
    to(request.build().uri())
        .flatMap(Tunnel::authorization)
        .ifPresent(login -> request.setHeader("Proxy-Authorization", login));
    return request.build();
  }

  /** The words about the proxy for a failure of this node; empty if none was asked. */
  String note(URI node) {
    return notes.getOrDefault(String.valueOf(node.getAuthority()), "");
  }

  /** Lets the next request to this node search again. */
  void forget(URI node) {
    routes.remove(String.valueOf(node.getAuthority()));
  }

  @Override
  public List<Proxy> select(URI target) {
    return to(target)
        .map(tunnel -> List.of(new Proxy(Proxy.Type.HTTP, tunnel.proxy())))
        .or(() -> Optional.ofNullable(getDefault()).map(jvm -> jvm.select(target)))
        .orElse(List.of(Proxy.NO_PROXY));
  }

  @Override
  public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}
}
