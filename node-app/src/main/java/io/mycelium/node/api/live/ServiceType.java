package io.mycelium.node.api.live;

import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.FleetFile.ServiceEntry;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.api.service.ServiceOrders;
import io.mycelium.node.api.service.ServiceQueries;
import io.mycelium.node.wiring.NodeContext;
import java.util.List;
import java.util.Optional;

/** Binds services to a member. */
final class ServiceType implements ResourceType {

  @Override
  public ResourceKind kind() {
    return ResourceKind.SERVICES;
  }

  @Override
  public void startEarly(Regions regions, ResidentPorts ports) {
    regions.spread(
        ServiceActor.TYPE, (id, shard) -> ServiceActor.create(new ServiceName(id), ports, shard));
  }

  @Override
  public Listing listing(NodeContext context, EntityClient asking) {
    return new ServiceQueries(asking);
  }

  @Override
  public List<Route> start(KindPorts ports) {
    ports.waker().wakeAll(kind(), ServiceActor.TYPE);
    ServiceOrders services = orders(ports);
    return List.of(
        Route.of(
            ServicesApi.ADD_SERVICE,
            (request, body) ->
                services.add(
                    new ServiceName(body.name()),
                    ServiceOrders.rule(ServiceEntry.of(body), EntryFields.OF_IDS),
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

  @Override
  public Optional<RuleSection<?, ?, ?>> section(KindPorts ports, RuleSection.Request request) {
    return Optional.of(
        new ServiceSection(
            new ServiceQueries(ports.asking()),
            orders(ports),
            ports.checks(),
            request.fields(),
            request.services(),
            request.who()));
  }

  private static ServiceOrders orders(KindPorts ports) {
    return new ServiceOrders(ports.context(), ports.tasks(), ports.checks(), ports.whyTaken());
  }

  private static ServiceName name(ApiRequest request) {
    return new ServiceName(request.path("service"));
  }
}
