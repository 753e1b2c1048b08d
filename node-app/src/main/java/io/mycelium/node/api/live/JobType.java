package io.mycelium.node.api.live;

import io.mycelium.actors.agent.file.FileGroups;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemPageCommand;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPorts;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.placement.Processors;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.routes.JobResultsApi;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.UsageApi;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.job.JobOrders;
import io.mycelium.node.api.job.JobQueries;
import io.mycelium.node.api.job.JobResults;
import io.mycelium.node.api.task.StoredTasks;
import io.mycelium.node.api.usage.Usages;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Binds jobs to a member. */
final class JobType implements ResourceType {
  private static final Duration TICK = Duration.ofSeconds(5);

  @Override
  public ResourceKind kind() {
    return ResourceKind.JOBS;
  }

  @Override
  public Listing listing(NodeContext context, EntityClient asking) {
    return new JobQueries(asking, context);
  }

  @Override
  public List<Route> start(KindPorts ports) {
    JobPorts entity =
        new JobPorts(
            ports.context().entities(),
            ports.jobs()::launcher,
            task -> Processors.places(task, ports.regions().view()),
            ports.clock(),
            TICK);
    ports
        .regions()
        .spread(
            ItemPageActor.KEY,
            new ItemPageCommand.Stop(),
            (id, shard) -> ItemPageActor.create(id, entity.clock(), shard));
    ports
        .regions()
        .spread(JobActor.TYPE, (id, shard) -> JobActor.create(new JobName(id), entity, shard));
    ports.waker().wakeShare(kind(), JobActor.TYPE);
    JobOrders jobs = ports.jobs().jobs();
    JobResults results =
        new JobResults(
            jobs.jobs(),
            new StoredTasks(ports.context().journal()),
            ports.fleet().queries(),
            new FileGroups(jobs.admission().files().peers()));
    Usages usages = new Usages(ports.context().journal());
    return List.of(
        Route.of(UsageApi.GET_JOB_USAGE, request -> jobs.jobs().usage(name(request), usages)),
        Route.of(
            JobResultsApi.LIST_RESULTS,
            request ->
                results.of(name(request), request.query("items", ""), request.flag("contents"))),
        Route.of(JobsApi.STORE_ITEMS, (request, page) -> jobs.store(page.items(), by(request))),
        Route.of(JobsApi.SUBMIT_JOB, (request, job) -> jobs.submit(job, by(request))),
        Route.of(JobsApi.CANCEL_JOB, request -> jobs.cancel(name(request), by(request))),
        Route.of(JobsApi.RETRY_JOB, request -> jobs.retry(name(request), by(request))),
        Route.of(
            JobsApi.LIST_ITEMS,
            request ->
                jobs.jobs()
                    .items(
                        name(request), request.query("state", ""), request.number("cursor", 0))));
  }

  private static JobName name(ApiRequest request) {
    return new JobName(request.path("job"));
  }

  /** The caller, with the id that identifies a repeated request. */
  static Submitter by(ApiRequest request) {
    String id = request.query("id", "");
    if (id.length() > Cause.MAX_LENGTH) {
      throw new IllegalArgumentException(
          "id has %d characters, the limit is %d; use a UUID"
              .formatted(id.length(), Cause.MAX_LENGTH));
    }
    return new Submitter(
        request.who().name(),
        request.who().role().name(),
        id.isEmpty() ? UUID.randomUUID().toString() : id);
  }
}
