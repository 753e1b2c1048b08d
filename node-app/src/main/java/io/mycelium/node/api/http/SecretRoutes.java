package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Secrets;
import io.mycelium.node.api.SecretControl;
import io.mycelium.runtime.port.PortNames;
import java.util.List;
import java.util.Map;

/** The routes that list, set and remove secrets. */
final class SecretRoutes {
  private SecretRoutes() {}

  static List<Route> over(SecretControl secrets) {
    return List.of(
        new Route(
            "GET",
            "/v1/secrets",
            Access.VIEWER,
            0,
            _ -> ApiResponse.ok(Map.of("items", secrets.list()))),
        new Route(
            "POST",
            "/v1/secrets/{component}/{name}",
            Access.OPERATOR,
            Secrets.MAX_SECRET_BYTES,
            request ->
                Routes.outcome(
                    secrets.set(component(request), name(request), request.body(), request.who()))),
        new Route(
            "POST",
            "/v1/secrets/{component}/{name}/remove",
            Access.OPERATOR,
            0,
            request ->
                Routes.outcome(secrets.remove(component(request), name(request), request.who()))));
  }

  private static ComponentId component(ApiRequest request) {
    return new ComponentId(request.path("component"));
  }

  private static String name(ApiRequest request) {
    return PortNames.checked("secret name", request.path("name"));
  }
}
