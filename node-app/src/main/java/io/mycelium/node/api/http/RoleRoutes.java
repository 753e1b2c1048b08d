package io.mycelium.node.api.http;

import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.node.api.FleetRoles;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The routes of promotion and demotion. */
final class RoleRoutes {
  private RoleRoutes() {}

  static List<Route> over(FleetRoles roles) {
    return List.of(
        Route.of(NodesApi.LIST_ROLES, _ -> roles.roles()),
        Route.of(NodesApi.GET_PROMOTION_READINESS, request -> readiness(roles, request)),
        Route.of(NodesApi.PROMOTE_NODE, request -> promote(roles, request).orThrow()),
        Route.of(
            NodesApi.DEMOTE_NODE,
            request -> roles.demote(request.node(), request.who()).orThrow()));
  }

  private static Resource readiness(FleetRoles roles, ApiRequest request) {
    NodeId node = request.node();
    return roles.roles().items().stream()
        .filter(item -> item.name().equals(node.value()))
        .findFirst()
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.NOT_FOUND, "there is no node '%s'".formatted(node.shortForm())));
  }

  private static Outcome promote(FleetRoles roles, ApiRequest request) {
    String replace = request.query("replace", "");
    String dedicated = request.query("dedicated", "false").toLowerCase(Locale.ROOT);
    if (!Set.of("true", "false").contains(dedicated)) {
      throw new ApiException(
          ApiError.INVALID,
          "query parameter dedicated='%s' is neither true nor false".formatted(dedicated));
    }
    return roles.promote(
        request.node(),
        replace.isEmpty() ? null : new NodeId(replace),
        dedicated.equals("true"),
        request.who());
  }
}
