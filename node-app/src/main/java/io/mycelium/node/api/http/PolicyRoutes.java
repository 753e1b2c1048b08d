package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.node.api.PolicyControl;
import java.util.List;

/** The routes of the security policy. */
public final class PolicyRoutes {

  private PolicyRoutes() {}

  /** The routes over a policy. */
  public static List<Route> over(PolicyControl policy) {
    return List.of(
        Route.of(SecurityApi.LIST_SECURITY_POLICIES, _ -> ListPage.of(policy.versions())),
        Route.of(
            SecurityApi.SET_SECURITY_POLICY,
            (request, rules) -> policy.set(rules, request.who()).orThrow()),
        Route.of(
            SecurityApi.CLEAR_SECURITY_POLICY, request -> policy.clear(request.who()).orThrow()));
  }
}
