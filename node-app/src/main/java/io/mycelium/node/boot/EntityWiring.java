package io.mycelium.node.boot;

import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.HybridClock;
import io.mycelium.actors.fleet.ClusterMembership;
import io.mycelium.actors.fleet.FleetWaker;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.registry.PolicedReleaseView;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.release.RolloutWaker;
import io.mycelium.actors.task.AdoptionPorts;
import io.mycelium.actors.task.LostAfter;
import io.mycelium.actors.task.QueueLimits;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskObserver;
import io.mycelium.actors.task.TaskQueue;
import io.mycelium.actors.task.TaskWaker;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.machine.identity.FleetCertificates;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.OpenEntities;
import io.mycelium.node.api.job.FollowedJobs;
import io.mycelium.node.api.reuse.CancelledRuns;
import io.mycelium.node.api.task.BusyNodes;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.erasure.StoredTaskKeys;
import io.mycelium.node.file.ViewsWithFiles;
import io.mycelium.node.gateway.GatewayWiring;
import io.mycelium.node.release.JournalStatements;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.persistence.typed.PersistenceId;

/** Wires the sharded entities, and the actors that wake those with unfinished work. */
final class EntityWiring {
  private static final Duration WAKE_EVERY = Duration.ofSeconds(1);
  private static final Duration ROLLOUTS_EVERY = Duration.ofSeconds(5);

  private final NodeContext context;
  private final BusyNodes busy = new BusyNodes();
  private final JournalReader journal;
  private final TaskObserver tasks;
  private final CancelledRuns cancelledRuns;
  private final GatewayWiring gateway;
  private final Presence presence;

  EntityWiring(NodeContext context, TaskObserver tasks, GatewayWiring gateway, Presence presence) {
    this.presence = presence;
    this.gateway = gateway;
    this.context = context;
    this.journal = context.journal();
    this.cancelledRuns = new CancelledRuns(new EntityClient(context.entities(), journal), journal);
    this.tasks = tasks.and(cancelledRuns);
  }

  /** Starts the shard regions. */
  FleetEntities start(ObservationSigner observations, FleetFiles files) {
    JournalStatements.serve(context);
    context.repeatBlocking("cancelling steps", WAKE_EVERY, cancelledRuns::sweep);
    ComponentRegistry registry = context.registry();
    Supplier<SporeFleetViews.Reach> reach = context.reach();
    PolicyCache policies = new PolicyCache(context.entities(), System::nanoTime);
    SporeFleetViews views =
        new SporeFleetViews(
            context.spores(),
            context.workers(),
            registry,
            new PolicedReleaseView(registry, policies),
            reach,
            Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("fleet-views").factory()));
    return FleetEntities.start(
        context.system(),
        new FleetEntities.Ports(
            context.agent(),
            registry,
            policies,
            new ViewsWithFiles(views, files, context.blocking()),
            context.self().rootKey(),
            new FleetCertificates(
                context.self().certificates(),
                node ->
                    reach.get().members().contains(node)
                        || context.workers().find(node).isPresent()),
            observations,
            this::sclerotia,
            taskQueue(reach),
            tasks,
            StoredTaskKeys.of(context),
            new FollowedJobs(context, files),
            adoption(),
            busy::isBusy,
            context.live().reading(ComponentSettings::from),
            HybridClock.of(context.system()),
            context.folders().settledClock(),
            withoutPauses(System::nanoTime),
            withoutPauses(journal::nanos),
            context.workers(),
            gateway::present,
            gateway::standingChanged));
  }

  /** Lets residents learn when a drained node has no other tasks left. */
  void followTasks(TaskBoard board) {
    EntityClient asking = new EntityClient(context.entities(), context.journal());
    context.repeatBlocking(
        "listing the tasks of drained nodes",
        Duration.ofSeconds(1),
        () -> busy.refresh(board, asking::originOf));
  }

  /** Learns for how long the fleet has had members. Blocks for a few seconds at most. */
  void askForUptime() {
    RelayEndpoint.Request question =
        new RelayEndpoint.Request(Presence.ROUTE, Map.of(), Map.of(), "", "");
    presence.askOthers(
        context.reach().get().reachable().stream().filter(node -> !node.equals(context.node())),
        node ->
            NodeRelay.of(context)
                .call(node, question, WAKE_EVERY)
                // COMPAT(0.6): a member of 0.4.0 lacks the route.
                .map(answer -> answer.status() == 200 ? Long.parseLong(answer.json()) : 0)
                .map(Duration::ofMillis));
  }

  private AdoptionPorts adoption() {
    context.repeat(Duration.ZERO, WAKE_EVERY, presence::observe);
    context.repeatBlocking("asking other members for their uptime", WAKE_EVERY, this::askForUptime);
    return new AdoptionPorts(
        context.live().reading(LostAfter::from),
        presence::uptime,
        context.self().expulsion().revoked()::has,
        node -> node.equals(context.node()) || presence.wasMember(node));
  }

  private TaskQueue taskQueue(Supplier<SporeFleetViews.Reach> reach) {
    ShardShare share = new ShardShare(context.node().value());
    context.repeat(
        Duration.ZERO,
        WAKE_EVERY,
        () ->
            share.update(
                sclerotia(),
                reach.get().reachable().stream().map(NodeId::value).collect(Collectors.toSet())));
    TaskQueue queue =
        new TaskQueue(QueueLimits.from(context.config()), share, context.node(), System::nanoTime);
    context.live().follow(config -> queue.limit(QueueLimits.from(config)));
    return queue;
  }

  private LongSupplier withoutPauses(LongSupplier nanos) {
    RunningTime time = new RunningTime(nanos);
    context.repeat(Duration.ZERO, RunningTime.READ_EVERY, time::getAsLong);
    return time;
  }

  /** Starts to wake the fleet supervisor, open tasks and open rollouts. */
  void startWakers(OpenEntities open) {
    Entities entities = context.entities();
    context.spawn("fleet-waker", FleetWaker.create(entities, ClusterMembership::new, WAKE_EVERY));
    context.spawn(
        "task-waker",
        TaskWaker.create(
            context.node(), entities, this::openTasks, ClusterMembership::new, WAKE_EVERY));
    context.spawn(
        "rollout-waker", RolloutWaker.create(entities, () -> openRollouts(open), ROLLOUTS_EVERY));
  }

  private Set<String> sclerotia() {
    return context.spores().current().cards().values().stream()
        .filter(card -> card.facts().kind().isSclerotium())
        .map(card -> card.node().value())
        .collect(Collectors.toSet());
  }

  private static CompletionStage<List<ComponentId>> openRollouts(OpenEntities open) {
    return CompletableFuture.supplyAsync(
        () ->
            open.of(ReleaseActor.KEY).stream()
                .limit(RolloutWaker.MAX_WOKEN)
                .map(ComponentId::new)
                .toList(),
        Thread::startVirtualThread);
  }

  private CompletionStage<List<TaskId>> openTasks(String after, int limit) {
    String prefix = TaskActor.KEY.name() + PersistenceId.DefaultSeparator();
    return CompletableFuture.supplyAsync(
        () ->
            journal.openIds(prefix, prefix + after, limit).stream()
                .map(id -> new TaskId(id.substring(prefix.length())))
                .toList(),
        Thread::startVirtualThread);
  }
}
