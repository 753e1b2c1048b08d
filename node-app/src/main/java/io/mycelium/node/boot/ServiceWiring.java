package io.mycelium.node.boot;

import io.mycelium.actors.service.ServiceName;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.node.api.actors.ServiceOrders;
import io.mycelium.node.api.http.Route;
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
            ServicesApi.REMOVE_SERVICE,
            request -> services.remove(new ServiceName(request.path("service")), request.who())));
  }
}
