package io.mycelium.node.boot;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.ClusterMembership;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetPorts;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentPorts;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.instance.Holders;
import io.mycelium.actors.instance.LeaseReply;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.node.Drains;
import io.mycelium.actors.node.NodeActor;
import io.mycelium.actors.node.NodeCommand;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.placement.FleetViews;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleases;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.ReleaseCommand;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.resident.ResidentPorts;
import io.mycelium.actors.task.AdoptionPorts;
import io.mycelium.actors.task.AwaitedJobs;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskCommand;
import io.mycelium.actors.task.TaskKeys;
import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskPorts;
import io.mycelium.actors.task.TaskQueue;
import io.mycelium.actors.task.TaskSettings;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenCommand;
import io.mycelium.actors.version.FleetKeys;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.cluster.FleetShards;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.live.ResourceTypes;
import io.mycelium.node.gateway.WorkerAgent;
import io.mycelium.persistence.plugin.ReadAhead;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.version.ComponentVersionRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.HashCodeMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.japi.function.Function;

/**
 * Starts the shard regions in this process. Nodes and their instances live in home shards, all
 * others are spread over the sclerotia.
 */
final class FleetEntities implements Regions {
  /** The number of shards of each type that belongs to no node; it must never change. */
  static final int SPREAD_SHARDS = 64;

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** Each node has its own entities for audit events, and may be gone for good. */
  private static final Duration AUDIT_IDLE = Duration.ofMinutes(5);

  /**
   * The parts of this node that entities use.
   *
   * @param agent the port to the node agent
   * @param registry the releases that were verified here
   * @param policies the update rules as this node knows them
   * @param views the fleet as this node sees it
   * @param root the fleet's root key, against which the release log is checked
   * @param keys verify the observations of nodes
   * @param witness signs the observations of this node
   * @param sclerotia the node ids that are sclerotia now
   * @param queue the open tasks whose entities live here
   * @param observer follows these tasks
   * @param taskKeys the keys of erasable tasks
   * @param jobs the ends of the jobs that tasks wait for
   * @param adoption decides how long tasks wait for paused attempts
   * @param busy whether a node may have tasks besides those of residents
   * @param instances the current settings of instances
   * @param clock stamps events
   * @param settledClock the clock for irreversible decisions
   * @param nanos a monotonic clock
   * @param writableNanos a monotonic clock that pauses while the event log can't be reached
   * @param workers the workers of the fleet
   * @param presentWorkers finds the lost ones among the supervisor's workers
   * @param standingChanged tells a worker's gateway to ask the worker's entity
   */
  record Ports(
      AgentPort agent,
      ComponentRegistry registry,
      PolicyCache policies,
      FleetViews views,
      PublicKeySet root,
      FleetKeys keys,
      ObservationSigner witness,
      Supplier<Set<String>> sclerotia,
      TaskQueue queue,
      TaskObserver observer,
      TaskKeys taskKeys,
      AwaitedJobs jobs,
      AdoptionPorts adoption,
      Predicate<NodeId> busy,
      Supplier<ComponentSettings> instances,
      InstantSource clock,
      InstantSource settledClock,
      LongSupplier nanos,
      LongSupplier writableNanos,
      WorkerBoard workers,
      Consumer<Map<NodeId, Long>> presentWorkers,
      Consumer<NodeId> standingChanged) {}

  private final ActorSystem<?> system;
  private final ClusterSharding sharding;
  private final Entities entities;
  private final Ports ports;

  private FleetEntities(ActorSystem<?> system, Ports ports) {
    this.system = system;
    this.sharding = ClusterSharding.get(system);
    this.entities = Entities.of(system);
    this.ports = ports;
  }

  /** Starts the regions; the node must be a member. */
  static FleetEntities start(ActorSystem<?> system, Ports ports) {
    FleetEntities started = new FleetEntities(system, ports);
    started.homeBound();
    started.spreadCore();
    ResourceTypes.startEarly(started, started.residentPorts());
    return started;
  }

  private void homeBound() {
    Drains drains = new Drains();
    home(
        NodeActor.KEY,
        context -> {
          NodeId node = new NodeId(context.getEntityId());
          return NodeActor.create(
              node,
              new ShardedInstances(node, entities),
              drains,
              () -> ports.standingChanged().accept(node),
              ports.clock());
        },
        new NodeCommand.Stop());
    Holders holders =
        new Holders() {
          @Override
          public void lost(Lease lease, String reason) {
            tell(lease, new TaskCommand.LeaseLost(lease, reason));
          }

          @Override
          public void lostWithNode(Lease lease, String reason) {
            tell(lease, new TaskCommand.LeaseLost(lease, reason, true));
          }

          @Override
          public void outdated(Lease lease) {
            tell(lease, new TaskCommand.LeaseOutdated(lease));
          }

          private void tell(Lease lease, TaskCommand command) {
            entities.tell(TaskActor.KEY, lease.task().value(), command);
          }
        };
    home(
        ComponentActor.KEY,
        context -> {
          InstanceId id = InstanceId.parse(context.getEntityId());
          return ComponentActor.create(
              id, ports.instances(), portsOn(id.node(), holders, drains), context.getShard());
        },
        new ComponentCommand.Stop());
  }

  /** The instances of another node reach its agent only if it is a worker. */
  private ComponentPorts portsOn(NodeId node, Holders holders, Drains drains) {
    boolean isHere = node.equals(ports.agent().node());
    WorkerAgent worker = new WorkerAgent(node, ports.workers());
    return new ComponentPorts(
        isHere ? ports.agent() : worker,
        new PolicedReleases(
            node,
            ports.registry(),
            ports.policies(),
            isHere ? ports.witness()::tell : worker::observe),
        entities,
        holders,
        drains,
        ports.clock(),
        ports.writableNanos());
  }

  /** Replaces the placeholder that a gateway has put in the place of a worker's runner. */
  private LeaseReply.Granted withRunner(LeaseReply.Granted granted) {
    return WorkerAgent.withRunner(granted, system.ignoreRef(), ports.workers());
  }

  private void spreadCore() {
    TaskPorts task =
        new TaskPorts(
            entities,
            ports.views(),
            ports.queue(),
            ports.clock(),
            ports.nanos(),
            TaskSettings.DEFAULTS,
            ReadAhead.of(system)::expect,
            ports.observer(),
            this::withRunner,
            ports.taskKeys(),
            ports.jobs(),
            ports.adoption());
    spread(
        TaskActor.KEY,
        new TaskCommand.Stop(),
        (id, shard) -> TaskActor.create(new TaskId(id), task, shard));
    spread(
        ReleaseLogActor.KEY,
        new ReleaseLogCommand.Stop(),
        (_, _) ->
            ReleaseLogActor.create(
                ports.root(), ports.clock(), Optional.of(ports.registry().store())));
    spread(
        ReleaseActor.KEY,
        new ReleaseCommand.Stop(),
        (id, _) ->
            ReleaseActor.create(
                new ComponentId(id),
                () ->
                    ComponentVersionRegistry.of(
                        ports.registry().log(), ports.registry().verified()),
                ports.keys(),
                ports.clock()));
    spread(
        KeyValueActor.KEY,
        new KeyValueCommand.Stop(),
        (id, _) -> KeyValueActor.create(id, ports.clock(), ports.nanos()));
    spread(
        TokenActor.KEY,
        new TokenCommand.Stop(),
        (_, _) -> TokenActor.create(ports.clock(), ports.settledClock()));
    spread(
        Entity.of(
                ComponentAuditActor.KEY,
                context -> ComponentAuditActor.create(context.getEntityId(), ports.clock()))
            .withSettings(
                ClusterShardingSettings.create(system)
                    .withPassivationStrategy(
                        ClusterShardingSettings.PassivationStrategySettings$.MODULE$
                            .defaults()
                            .withIdleEntityPassivation(AUDIT_IDLE))),
        new ComponentAuditActor.Command.Stop());
    FleetPorts fleet =
        new FleetPorts(
            entities,
            ClusterMembership::new,
            ports.clock(),
            ports.nanos(),
            FleetPorts.Pace.DEFAULTS,
            new FleetPorts.RolePorts(
                PromotionSettings.from(system.settings().config()),
                ports.registry()::log,
                ports.registry()::verified,
                ports.registry()::wasRead),
            ports.presentWorkers());
    spread(FleetSupervisor.KEY, new FleetCommand.Stop(), (_, _) -> FleetSupervisor.create(fleet));
  }

  private ResidentPorts residentPorts() {
    return new ResidentPorts(
        entities,
        ports.views()::current,
        component -> ports.policies().rules(component).fresh(),
        (component, range) ->
            ComponentVersionRegistry.of(ports.registry().log()).rangeForTask(component, range),
        ports.busy(),
        ports.clock(),
        ports.nanos(),
        Duration.ofSeconds(1));
  }

  private <M> void home(
      EntityTypeKey<M> key, Function<EntityContext<M>, Behavior<M>> behavior, M stop) {
    init(
        Entity.of(key, behavior).withMessageExtractor(new NodeKeyedShards<>()),
        FleetShards.home(system, ports.sclerotia(), this::listedNodes),
        stop);
  }

  private CompletionStage<Set<String>> listedNodes() {
    return entities
        .<FleetCommand, FleetReply>ask(
            FleetSupervisor.KEY, FleetSupervisor.ID, FleetCommand.Describe::new, ANSWER_LIMIT)
        .thenApply(
            reply ->
                ((FleetReply.Description) reply)
                    .nodes().stream().map(line -> line.node().value()).collect(Collectors.toSet()));
  }

  @Override
  public FleetView view() {
    return ports.views().current();
  }

  @Override
  public <C> void spread(
      EntityTypeKey<C> key,
      C stop,
      BiFunction<String, ActorRef<ClusterSharding.ShardCommand>, Behavior<C>> entity) {
    spread(
        Entity.<C>of(key, context -> entity.apply(context.getEntityId(), context.getShard())),
        stop);
  }

  private <C> void spread(Entity<C, ShardingEnvelope<C>> entity, C stop) {
    init(
        entity.withMessageExtractor(new HashCodeMessageExtractor<>(SPREAD_SHARDS)),
        FleetShards.rendezvous(system, ports.sclerotia()),
        stop);
  }

  private <M> void init(
      Entity<M, ShardingEnvelope<M>> entity, ShardAllocationStrategy strategy, M stop) {
    var _ = sharding.init(entity.withStopMessage(stop).withAllocationStrategy(strategy));
  }
}
