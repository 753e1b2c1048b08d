package io.mycelium.node.api.live;

import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.service.ResidentOrders;
import io.mycelium.node.api.service.ResidentRoutes;
import io.mycelium.node.api.service.RuleChecks;
import io.mycelium.node.wiring.NodeContext;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Binds residents to a member. */
final class ResidentType implements ResourceType {

  @Override
  public ResourceKind kind() {
    return ResourceKind.RESIDENTS;
  }

  @Override
  public void startEarly(Regions regions, ResidentPorts ports) {
    regions.spread(
        ResidentActor.TYPE,
        (id, shard) -> ResidentActor.create(new ResidentName(id), ports, shard));
  }

  @Override
  public Listing listing(NodeContext context, EntityClient asking) {
    return new ResidentOrders(asking, context.registry());
  }

  @Override
  public List<Route> start(KindPorts ports) {
    ports.waker().wakeAll(kind(), ResidentActor.TYPE);
    ResidentOrders residents = new ResidentOrders(ports.asking(), ports.context().registry());
    RuleChecks checks = ports.checks();
    Route restart =
        Route.of(
            TasksApi.RESTART_RESIDENT,
            request ->
                residents.restart(ResidentRoutes.name(request), checks, request.who()).orThrow());
    return Stream.concat(ResidentRoutes.over(ports.fleet().commands()).stream(), Stream.of(restart))
        .toList();
  }

  @Override
  public Optional<RuleSection<?, ?, ?>> section(KindPorts ports, RuleSection.Request request) {
    return Optional.of(
        new ResidentSection(
            ports.context(),
            ports.fleet().commands(),
            ports.checks(),
            request.fields(),
            request.who()));
  }
}
