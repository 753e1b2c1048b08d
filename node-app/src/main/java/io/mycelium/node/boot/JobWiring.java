package io.mycelium.node.boot;

import io.mycelium.actors.event.HybridClock;
import io.mycelium.actors.job.JobPorts;
import io.mycelium.actors.schedule.SchedulePorts;
import io.mycelium.node.api.actors.LiveJobs;
import io.mycelium.node.api.http.JobRoutes;
import io.mycelium.node.api.http.Route;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/** Wires jobs and schedules to their entities and the API. */
final class JobWiring {
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final Duration WAKE_EVERY = Duration.ofSeconds(10);

  private JobWiring() {}

  /** Starts the shard regions and the waking of entities, and returns the routes. */
  static List<Route> start(NodeContext context, FleetEntities regions, LiveJobs jobs) {
    InstantSource clock = HybridClock.of(context.system());
    regions.startJobs(
        new JobPorts(context.entities(), jobs::launcher, clock, TICK),
        new SchedulePorts(context.entities(), jobs::launch, clock, InstantSource.system()));
    context.repeatBlocking("waking jobs and schedules", WAKE_EVERY, jobs::wake);
    return JobRoutes.over(jobs.jobs(), jobs.schedules());
  }
}
