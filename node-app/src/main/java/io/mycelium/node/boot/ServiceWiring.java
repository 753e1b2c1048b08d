package io.mycelium.node.boot;

import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.actors.ResidentOrders;
import io.mycelium.node.api.actors.RuleChecks;
import io.mycelium.node.api.actors.ServiceOrders;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.List;

/** Wires services to the API, and wakes their entities. */
final class ServiceWiring {
  private static final Duration WAKE_EVERY = Duration.ofSeconds(5);

  private ServiceWiring() {}

  /** Starts the waking, and returns the routes besides the list and the description. */
  static List<Route> start(NodeContext context, ServiceOrders services) {
    context.repeatBlocking("waking services", WAKE_EVERY, services::wake);
    return List.of(
        Route.of(
            ServicesApi.ADD_SERVICE,
            (request, body) ->
                services.add(
                    new ServiceName(body.name()),
                    ServiceOrders.rule(body),
                    body.replace(),
                    request.who())),
        Route.of(
            ServicesApi.REMOVE_SERVICE, request -> services.remove(name(request), request.who())),
        Route.of(
            ServicesApi.RESTART_SERVICE, request -> services.restart(name(request), request.who())),
        Route.of(
            ServicesApi.ROLL_BACK_SERVICE,
            request -> {
              String to = request.query("to", "");
              return services.rollBack(
                  name(request), to.isEmpty() ? null : Version.parse(to), request.who());
            }),
        Route.of(
            ServicesApi.UPDATE_SERVICE, request -> services.update(name(request), request.who())),
        Route.of(
            ServicesApi.LIST_REPLICAS, request -> ListPage.of(services.replicas(name(request)))));
  }

  /** The route that restarts a resident, which passes the same checks. */
  static Route restartOfResidents(ResidentOrders residents, RuleChecks checks) {
    return Route.of(
        TasksApi.RESTART_RESIDENT,
        request ->
            residents
                .restart(new ResidentName(request.path("resident")), checks, request.who())
                .orThrow());
  }

  private static ServiceName name(ApiRequest request) {
    return new ServiceName(request.path("service"));
  }
}
