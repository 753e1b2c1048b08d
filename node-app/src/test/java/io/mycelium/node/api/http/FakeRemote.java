package io.mycelium.node.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.DrainOrder;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.PolicyControl;
import io.mycelium.node.api.RemoteApi;
import io.mycelium.node.api.openapi.OpenApi;
import io.mycelium.node.api.service.ResidentRoutes;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** All routes of a node, over ports that give every order the same outcome. */
public final class FakeRemote {
  private FakeRemote() {}

  /** Every order is done, or refused if the fleet refuses to drain a node. */
  static List<Route> routes(FleetApi fleet) {
    return routes(fleet, new Resource("fleet", Map.of()));
  }

  /** The same with this identity. */
  public static List<Route> routes(FleetApi fleet, Resource identity) {
    RemoteApi api =
        new RemoteApi(
            () -> identity,
            port(RemoteApi.TokenControl.class, fleet),
            port(RemoteApi.BundleControl.class, fleet),
            node ->
                new Resource(node.value(), Map.of("authority-key", false, "bundles", List.of())));
    RelayRoutes relay = new RelayRoutes(Routes.over(fleet));
    List<Route> routes =
        Stream.of(
                ResidentRoutes.over(fleet.commands()),
                PolicyRoutes.over(port(PolicyControl.class, fleet)),
                RemoteRoutes.before(api, relay.through((_, request) -> relay.serve(request))))
            .flatMap(List::stream)
            .toList();
    return OpenApi.serving(routes);
  }

  /** The OpenAPI document that these routes serve. */
  static JsonNode document(List<Route> routes) {
    ApiRequest request =
        new ApiRequest(Map.of(), Map.of(), new byte[0], false, new Principal("test", Role.VIEWER));
    Route route =
        routes.stream()
            .filter(each -> each.template().equals("/openapi.json"))
            .findFirst()
            .orElseThrow();
    return Json.MAPPER.valueToTree(((ApiResponse.Json) route.handler().handle(request)).value());
  }

  static <T> T port(Class<T> type, FleetApi fleet) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "list" -> List.of(new Principal("ci", Role.OPERATOR));
                  case "versions" -> List.of();
                  case "chunk" ->
                      Optional.of(new byte[1])
                          .filter(_ -> arguments[0].equals(new ComponentId("acme.hello")));
                  default ->
                      fleet
                          .commands()
                          .drain(
                              DrainOrder.of(FakeFleet.NODE, false, ""),
                              new Principal("test", Role.ADMIN));
                }));
  }
}
