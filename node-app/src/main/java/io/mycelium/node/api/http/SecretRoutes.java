package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Secrets;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Role;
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
    ComponentId component = new ComponentId(request.path("component"));
    // Whoever chooses one of its secrets can read the key of the authority for workloads.
    if (component.equals(Protocol.POLICY_ENGINE) && !request.who().role().includes(Role.ADMIN)) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "changing the secrets of %s needs the role admin".formatted(component));
    }
    return component;
  }

  private static String name(ApiRequest request) {
    return PortNames.checked("secret name", request.path("name"));
  }
}
