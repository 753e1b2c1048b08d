package io.mycelium.node.api.http;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.node.api.FleetRoles;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The routes of promotion and demotion. */
final class RoleRoutes {
  private RoleRoutes() {}

  static List<Route> over(FleetRoles roles) {
    return List.of(
        new Route("GET", "/v1/roles", Access.VIEWER, 0, request -> ApiResponse.ok(roles.roles())),
        new Route(
            "GET",
            "/v1/nodes/{node}/readiness",
            Access.VIEWER,
            0,
            request -> readiness(roles, request)),
        new Route(
            "POST",
            "/v1/nodes/{node}/promote",
            Access.OPERATOR,
            0,
            request -> promote(roles, request)),
        new Route(
            "POST",
            "/v1/nodes/{node}/demote",
            Access.OPERATOR,
            0,
            request -> Routes.outcome(roles.demote(node(request), request.who()))));
  }

  private static ApiResponse readiness(FleetRoles roles, ApiRequest request) {
    NodeId node = node(request);
    return roles.roles().items().stream()
        .filter(item -> item.name().equals(node.value()))
        .findFirst()
        .map(ApiResponse::ok)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND, "there is no node '%s'".formatted(node.shortForm())));
  }

  private static ApiResponse promote(FleetRoles roles, ApiRequest request) {
    String replace = request.query("replace", "");
    String dedicated = request.query("dedicated", "false").toLowerCase(Locale.ROOT);
    if (!Set.of("true", "false").contains(dedicated)) {
      throw new ApiException(
          ApiError.INVALID,
          "query parameter dedicated='%s' is neither true nor false".formatted(dedicated));
    }
    return Routes.outcome(
        roles.promote(
            node(request),
            replace.isEmpty() ? null : new NodeId(replace),
            dedicated.equals("true"),
            request.who()));
  }

  private static NodeId node(ApiRequest request) {
    return new NodeId(request.path("node"));
  }
}
