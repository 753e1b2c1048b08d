package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.node.api.SecretControl;
import io.mycelium.runtime.port.PortNames;
import java.util.List;

/** The routes that list, set and remove secrets. */
final class SecretRoutes {
  private SecretRoutes() {}

  static List<Route> over(SecretControl secrets) {
    return List.of(
        Route.of(SecurityApi.LIST_SECRETS, _ -> ListPage.of(secrets.list())),
        Route.of(
            SecurityApi.SET_SECRET,
            (request, value) ->
                secrets.set(component(request), name(request), value, request.who()).orThrow()),
        Route.of(
            SecurityApi.REMOVE_SECRET,
            request -> secrets.remove(component(request), name(request), request.who()).orThrow()));
  }

  private static ComponentId component(ApiRequest request) {
    ComponentId component = request.component();
    // A caller that sets a secret of this component can read the key of the workloads' authority.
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
