package io.mycelium.node.boot;

import io.mycelium.machine.settings.TlsListener;
import io.mycelium.machine.warden.KeptPort;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.RefusedLogin;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.wiring.NodeContext;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the HTTP API on the port that the operator chose, else on the one it had before. */
final class ApiWiring {
  private static final Logger LOG = LoggerFactory.getLogger(ApiWiring.class);

  private ApiWiring() {}

  /** The loopback listener, and the TLS listener that {@code mycelium.api} asks for. */
  static HttpSettings settings(NodeContext context, int port) {
    HttpSettings loopback = HttpSettings.loopback(port);
    return TlsListener.from(context.config(), context.self().tls().context())
        .map(listener -> listener.withDataPlaneOf(context.self().address()))
        .map(loopback::withTls)
        .orElse(loopback);
  }

  static HttpApi start(
      HttpSettings settings,
      KeptPort kept,
      Tokens tokens,
      List<Route> routes,
      Consumer<RefusedLogin> refusals) {
    int before = kept.read();
    if (settings.port() != 0 || before == 0) {
      HttpApi api = HttpApi.start(settings, tokens, routes, refusals);
      kept.keep(api.port());
      return api;
    }
    try {
      return HttpApi.start(settings.withPort(before), tokens, routes, refusals);
    } catch (IllegalStateException e) {
      // The stored port is not replaced, so the next start tries it again.
      LOG.warn("the API uses another port for now: {}", e.getMessage());
      return HttpApi.start(settings, tokens, routes, refusals);
    }
  }
}
