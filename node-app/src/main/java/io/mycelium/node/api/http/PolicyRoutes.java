package io.mycelium.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.fleet.api.Protocol;
import io.mycelium.node.api.PolicyControl;
import java.util.List;
import java.util.Map;

/** The routes of the security policy. They must come before {@code /v1/{kind}}. */
public final class PolicyRoutes {

  private PolicyRoutes() {}

  /** The routes over a policy. */
  public static List<Route> over(PolicyControl policy) {
    return List.of(
        new Route(
            "GET",
            "/v1/policy",
            Access.VIEWER,
            0,
            _ -> ApiResponse.ok(Map.of("items", policy.versions()))),
        new Route(
            "POST",
            "/v1/policy",
            Access.ADMIN,
            Protocol.MAX_POLICY_BYTES,
            request ->
                Routes.outcome(policy.set(new String(request.body(), UTF_8), request.who()))),
        new Route(
            "POST",
            "/v1/policy/clear",
            Access.ADMIN,
            0,
            request -> Routes.outcome(policy.clear(request.who()))));
  }
}
