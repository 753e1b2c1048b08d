package io.mycelium.node.address;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.Json;
import java.util.List;

/**
 * Writes routes as Traefik's dynamic configuration. Routers name neither entry points nor
 * certificates, so that Traefik's own configuration decides both.
 */
final class TraefikFormat {
  private static final String SHARED = "mycelium";

  /**
   * Traefik repeats a request only if it has sent none of it. Concurrent requests share one
   * rotation over the members, so a repetition may get the same dead member again.
   */
  private static final int ATTEMPTS = 16;

  /** Traefik's default for a transport of a provider is 2. */
  private static final int MAX_IDLE_CONNECTIONS = 200;

  private TraefikFormat() {}

  /** Traefik refuses an empty section, so each is added with its first entry. */
  static JsonNode of(List<ProxyRoutes.Backend> backends) {
    ObjectNode root = Json.MAPPER.createObjectNode();
    ObjectNode http = root.putObject("http");
    http.putObject("middlewares").putObject(SHARED).putObject("retry").put("attempts", ATTEMPTS);
    // Idle connections would keep replicas from stopping, and stay with a drained member.
    http.putObject("serversTransports")
        .putObject(SHARED)
        .put("maxIdleConnsPerHost", MAX_IDLE_CONNECTIONS)
        .putObject("forwardingTimeouts")
        .put("dialTimeout", "2s")
        .put("idleConnTimeout", "4s");
    for (ProxyRoutes.Backend backend : backends) {
      ObjectNode balancer =
          http.withObjectProperty("services")
              .putObject(backend.service())
              .putObject("loadBalancer")
              .put("serversTransport", SHARED);
      for (String address : backend.addresses()) {
        balancer.withArrayProperty("servers").addObject().put("url", "http://" + address);
      }
      // With a router for each name, one that has no DNS record can't hold up other certificates.
      for (String host : backend.hosts()) {
        http.withObjectProperty("routers")
            .putObject(host.replace('.', '_'))
            .put("rule", "Host(`%s`)".formatted(host))
            .put("service", backend.service())
            .putArray("middlewares")
            .add(SHARED);
      }
    }
    return root;
  }
}
