package io.mycelium.simulation;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetPorts;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentPorts;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.instance.Holders;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemPageCommand;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobCommand;
import io.mycelium.actors.job.JobName;
import io.mycelium.actors.job.JobPorts;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.node.Drains;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.placement.Processors;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.resident.ResidentCommand;
import io.mycelium.actors.resident.ResidentName;
import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.SchedulePorts;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceName;
import io.mycelium.actors.task.AdoptionPorts;
import io.mycelium.actors.task.AwaitedJobs;
import io.mycelium.actors.task.QueueLimits;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskKeys;
import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskPorts;
import io.mycelium.actors.task.TaskQueue;
import io.mycelium.actors.task.TaskSettings;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenCommand;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.node.gateway.WorkerAgent;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Wires the product's entities to a simulated process, as {@code FleetEntities} does in a node. */
final class EntityTypes {
  static final ComponentSettings INSTANCES = ComponentSettings.from(World.CONFIG);
  static final PromotionSettings PROMOTION = PromotionSettings.from(World.CONFIG);

  private final NodeProcess process;
  private final InstantSource clock;

  /** How to start an entity from its id and its shard, and how to stop it. */
  record Type<M>(
      BiFunction<String, ActorRef<ClusterSharding.ShardCommand>, Behavior<M>> create, M stop) {}

  private EntityTypes(NodeProcess process) {
    this.process = process;
    this.clock = process.machine::wallTime;
  }

  static void register(NodeProcess process, AgentPort agent) {
    EntityTypes types = new EntityTypes(process);
    types.homeBound(agent);
    types.spread();
    types.workloads();
    types.stores();
  }

  private void homeBound(AgentPort agent) {
    Drains drains = new Drains();
    add(
        NodeActor.KEY,
        new NodeCommand.Stop(),
        (id, _) ->
            NodeActor.create(
                new NodeId(id),
                new ShardedInstances(new NodeId(id), process),
                drains,
                () -> process.gateway.announce(new NodeId(id)),
                clock));
    Function<InstanceId, ComponentPorts> ports =
        id ->
            new ComponentPorts(
                id.node().equals(agent.node())
                    ? agent
                    : new WorkerAgent(id.node(), process.gateway.board),
                SignedReleases.has(id.component())
                    ? CheckedReleases.of(process, id.node())
                    : process.world.releases,
                process,
                new TaskHolders(process),
                drains,
                clock,
                process.storeTime::nanos);
    add(
        ComponentActor.KEY,
        new ComponentCommand.Stop(),
        (id, shard) ->
            ComponentActor.create(
                InstanceId.parse(id), () -> INSTANCES, ports.apply(InstanceId.parse(id)), shard));
  }

  private void spread() {
    // So small a share leaves room for four tasks in each instance, and makes others wait.
    TaskQueue queue =
        new TaskQueue(
            QueueLimits.from(World.CONFIG), () -> 1 / 64.0, process.machine.id, process::nanos);
    TaskPorts tasks =
        new TaskPorts(
            process,
            process.view,
            queue,
            clock,
            process::nanos,
            TaskSettings.DEFAULTS,
            _ -> {},
            TaskObserver.NONE,
            granted ->
                WorkerAgent.withRunner(
                    granted, process.gateway.placeholder(), process.gateway.board),
            TaskKeys.NONE,
            AwaitedJobs.NONE,
            new AdoptionPorts(
                Optional::empty,
                () -> Duration.ofNanos(process.nanos()),
                process.world.turnover::hasDeparted,
                node ->
                    process.world.cluster.members.stream()
                        .anyMatch(member -> member.machine.id.equals(node))));
    add(
        TaskActor.KEY,
        new TaskCommand.Stop(),
        (id, shard) -> TaskActor.create(new TaskId(id), tasks, shard));
    FleetPorts fleet =
        new FleetPorts(
            process,
            _ -> process.view.membership(),
            clock,
            process::nanos,
            FleetPorts.Pace.DEFAULTS,
            new FleetPorts.RolePorts(
                PROMOTION, () -> SimulatedReleases.LOG, () -> SimulatedReleases.LOG, () -> true),
            process.gateway::present);
    add(FleetSupervisor.KEY, new FleetCommand.Stop(), (_, _) -> FleetSupervisor.create(fleet));
  }

  private void workloads() {
    ResidentPorts residents =
        new ResidentPorts(
            process,
            process.view::current,
            _ -> true,
            (_, range) -> range,
            _ -> false,
            clock,
            process::nanos,
            Duration.ofSeconds(1));
    add(
        ResidentActor.KEY,
        new ResidentCommand.Stop(),
        (id, shard) -> ResidentActor.create(new ResidentName(id), residents, shard));
    add(
        ServiceCommand.KEY,
        new ServiceCommand.Stop(),
        (id, shard) -> ServiceActor.create(new ServiceName(id), residents, shard));
    SimulatedLaunches launches = new SimulatedLaunches(process);
    JobPorts jobs =
        new JobPorts(
            process,
            name ->
                (job, item) ->
                    job.plan().recipe() == null
                        ? launches.item(name.task(item), job)
                        : process.world.reuse.launch(process, name, job, item),
            task -> Processors.places(task, process.view.current()),
            clock,
            Duration.ofSeconds(5));
    add(
        JobActor.KEY,
        new JobCommand.Stop(),
        (id, shard) -> JobActor.create(new JobName(id), jobs, shard));
    SchedulePorts schedules =
        new SchedulePorts(process, launches::run, clock, clock, Instant.EPOCH, () -> false);
    add(
        ScheduleActor.KEY,
        new ScheduleCommand.Stop(),
        (id, shard) -> ScheduleActor.create(new ScheduleName(id), schedules, shard));
  }

  private void stores() {
    Rollouts rollouts = new Rollouts(process.world);
    add(
        ReleaseLogActor.KEY,
        new ReleaseLogCommand.Stop(),
        (_, _) -> ReleaseLogActor.create(SimulatedReleases.ROOT.publicKeys(), clock));
    add(
        ReleaseActor.KEY,
        new ReleaseCommand.Stop(),
        (id, _) -> ReleaseActor.create(new ComponentId(id), () -> rollouts, rollouts, clock));
    add(
        KeyValueActor.KEY,
        new KeyValueCommand.Stop(),
        (id, _) -> KeyValueActor.create(id, clock, process::nanos));
    InstantSource settled =
        () -> clock.instant().minusMillis(Math.max(0, process.machine.clockOffsetMs));
    add(TokenActor.KEY, new TokenCommand.Stop(), (_, _) -> TokenActor.create(clock, settled));
    add(
        ComponentAuditActor.KEY,
        new ComponentAuditActor.Command.Stop(),
        (id, _) -> ComponentAuditActor.create(id, clock));
    add(
        ItemPageActor.KEY,
        new ItemPageCommand.Stop(),
        (id, shard) -> ItemPageActor.create(id, clock, shard));
  }

  private <M> void add(
      EntityTypeKey<M> key,
      M stop,
      BiFunction<String, ActorRef<ClusterSharding.ShardCommand>, Behavior<M>> create) {
    process.types.put(key.name(), new Type<>(create, stop));
  }

  private record TaskHolders(Entities entities) implements Holders {
    @Override
    public void lost(Lease lease, String reason) {
      entities.tell(TaskActor.KEY, lease.task().value(), new TaskCommand.LeaseLost(lease, reason));
    }

    @Override
    public void lostWithNode(Lease lease, String reason) {
      entities.tell(
          TaskActor.KEY, lease.task().value(), new TaskCommand.LeaseLost(lease, reason, true));
    }

    @Override
    public void outdated(Lease lease) {
      entities.tell(TaskActor.KEY, lease.task().value(), new TaskCommand.LeaseOutdated(lease));
    }
  }
}
