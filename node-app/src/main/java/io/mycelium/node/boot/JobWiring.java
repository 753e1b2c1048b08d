package io.mycelium.node.boot;

import io.mycelium.actors.event.HybridClock;
import io.mycelium.actors.job.JobPorts;
import io.mycelium.actors.schedule.SchedulePorts;
import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.api.actors.LiveJobs;
import io.mycelium.node.api.http.JobRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.wiring.NodeContext;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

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
        new SchedulePorts(
            context.entities(), jobs::launch, clock, InstantSource.system(), restored(context)));
    AtomicInteger rounds = new AtomicInteger();
    context.repeatBlocking(
        "waking jobs and schedules",
        WAKE_EVERY,
        () ->
            jobs.wake(
                share(
                    context.node(), context.reach().get().reachable(), rounds.incrementAndGet())));
    return JobRoutes.over(jobs.jobs(), jobs.schedules());
  }

  /** The names that a node wakes: its share, and in turn that of each other, which may be stuck. */
  static Predicate<String> share(NodeId self, Set<NodeId> nodes, int round) {
    int count = Math.max(1, nodes.size());
    long own = nodes.stream().filter(node -> node.compareTo(self) < 0).count();
    return name -> {
      int distance = Math.floorMod(name.hashCode() - own, count);
      return distance == 0 || distance == round % count;
    };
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
