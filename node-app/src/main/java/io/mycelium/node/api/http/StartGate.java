package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Readiness;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Refuses requests while a node starts or stops, when it knows only a part of the fleet. Probes,
 * metrics and the routes of the release log are still answered.
 */
public final class StartGate {
  /** A node may be waiting for a statement, such as an appointment of witnesses. */
  private static final Set<String> OPEN = Set.of("/v1/releases", "/v1/statements", "/v1/witnesses");

  private StartGate() {}

  /** The same routes; those of the API and of components do nothing unless the node is ready. */
  public static List<Route> over(List<Route> routes, Supplier<Readiness> readiness) {
    return routes.stream()
        .map(route -> isGated(route.template()) ? gated(route, readiness) : route)
        .toList();
  }

  private static boolean isGated(String template) {
    return (template.startsWith("/v1/") || template.startsWith("/components/"))
        && !OPEN.contains(template);
  }

  private static Route gated(Route route, Supplier<Readiness> readiness) {
    return route.with(
        request -> {
          require(readiness.get());
          return route.handler().handle(request);
        });
  }

  /** Refuses the request unless the node is ready. */
  public static void require(Readiness now) {
    if (!now.ready()) {
      throw new ApiException(
          ApiError.NOT_READY, now.reason() + "; ask another node, or repeat the request");
    }
  }
}
