package io.mycelium.node.api.live;

import static io.mycelium.node.api.live.JobType.by;

import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.SchedulePorts;
import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.job.ScheduleOrders;
import io.mycelium.node.api.job.ScheduleQueries;
import io.mycelium.node.wiring.NodeContext;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Binds schedules to a member. */
final class ScheduleType implements ResourceType {

  @Override
  public ResourceKind kind() {
    return ResourceKind.SCHEDULES;
  }

  @Override
  public Listing listing(NodeContext context, EntityClient asking) {
    return new ScheduleQueries(asking, context.journal(), InstantSource.system());
  }

  @Override
  public List<Route> start(KindPorts ports) {
    SchedulePorts entity =
        new SchedulePorts(
            ports.context().entities(),
            ports.jobs()::launch,
            ports.clock(),
            InstantSource.system(),
            restored(ports.context()),
            ports.held());
    ports
        .regions()
        .spread(
            ScheduleActor.TYPE,
            (id, shard) -> ScheduleActor.create(new ScheduleName(id), entity, shard));
    ports.waker().wakeShare(kind(), ScheduleActor.TYPE);
    ScheduleOrders schedules = ports.jobs().schedules();
    return List.of(
        Route.of(SchedulesApi.ADD_SCHEDULE, (request, body) -> schedules.add(body, by(request))),
        Route.of(
            SchedulesApi.PAUSE_SCHEDULE,
            request -> schedules.pause(name(request), true, by(request))),
        Route.of(
            SchedulesApi.RESUME_SCHEDULE,
            request -> schedules.pause(name(request), false, by(request))),
        Route.of(
            SchedulesApi.TRIGGER_SCHEDULE,
            request -> schedules.trigger(name(request), by(request))),
        Route.of(
            SchedulesApi.REMOVE_SCHEDULE, request -> schedules.remove(name(request), by(request))));
  }

  @Override
  public Optional<RuleSection<?, ?, ?>> section(KindPorts ports, RuleSection.Request request) {
    Principal who = request.who();
    Submitter by = new Submitter(who.name(), who.role().name(), UUID.randomUUID().toString());
    return Optional.of(
        new ScheduleSection(
            ports.jobs().schedules(), request.fields(), by, request.addedWebhooks()));
  }

  private static ScheduleName name(ApiRequest request) {
    return new ScheduleName(request.path("schedule"));
  }

  /**
   * All nodes of the machine count, since one that was added after a restore has no record of it.
   */
  private static Instant restored(NodeContext context) {
    return FleetDirectory.open(context.folders().fleet()).stream()
        .flatMap(fleet -> fleet.nodeNames().stream().map(fleet::node))
        .map(CheckpointFile::restoreOf)
        .max(Comparator.naturalOrder())
        .orElse(Instant.EPOCH);
  }
}
