package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.spore.BasicSporeClient;
import io.mycelium.actors.spore.PublishPace;
import io.mycelium.api.Audit;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.node.address.AddressWiring;
import io.mycelium.node.agent.AgentAssembly;
import io.mycelium.node.api.Metric;
import io.mycelium.node.api.entity.OpenEntities;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.task.SubmissionPace;
import io.mycelium.node.attempt.EntityOffers;
import io.mycelium.node.attempt.LateLogs;
import io.mycelium.node.bundle.DataPlane;
import io.mycelium.node.bundle.HealingWiring;
import io.mycelium.node.context.ContextWiring;
import io.mycelium.node.context.MemberChannels;
import io.mycelium.node.file.FileWiring;
import io.mycelium.node.gateway.GatewayWiring;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.kubernetes.KubernetesWiring;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.metrics.Exposition;
import io.mycelium.node.metrics.JournalProbe;
import io.mycelium.node.metrics.NodeMetrics;
import io.mycelium.node.metrics.TaskMetrics;
import io.mycelium.node.outage.OutageWiring;
import io.mycelium.node.outage.WriteProbe;
import io.mycelium.node.problem.TaskWatch;
import io.mycelium.node.proof.ProofWiring;
import io.mycelium.node.release.RoleWiring;
import io.mycelium.node.security.SecurityWiring;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.plugin.SystemStore;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The features of a member that its node agent needs, opened in the order in which they depend on
 * each other. A new one gets a wiring class in its own package, and a line here to open, start and
 * close it.
 */
final class NodeFeatures implements AutoCloseable {
  private static final AgentAssembly.Upkeep UPKEEP =
      new AgentAssembly.Upkeep(
          Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ZERO, LogFolder::expire);

  final AgentAssembly agent;
  final FileWiring files;
  final RelayedLogs logs;
  final DataPlane dataPlane;
  final ContextWiring ports;
  final KubernetesWiring kubernetes;
  final AddressWiring address;
  final SecurityWiring security;
  final JournalProbe probe;
  final WriteProbe writes;
  final HoldWatch hold;
  final GatewayWiring gateway;
  final OpenEntities open;
  final Presence presence;
  final TaskMetrics taskMetrics = new TaskMetrics(System::nanoTime);
  final TaskWatch taskWatch = new TaskWatch(System::nanoTime);
  final SubmissionPace pace = new SubmissionPace(System::nanoTime);
  private final NodeContext context;
  private final MemberChannels channels;
  private @Nullable HealingWiring healing;

  /** Keeps the lease and opens the cache and the data plane; loads no component yet. */
  NodeFeatures(NodeContext context, HttpSettings api, Optional<KnownRoster> roster) {
    this.context = context;
    this.open = new OpenEntities(context.journal(), System::nanoTime);
    this.presence = new Presence(InstantSource.system(), () -> context.reach().get().members());
    LeaseKeeper lease =
        LeaseKeeper.start(
            context.system(),
            context.node(),
            new LeaseFiles(context.folders().processes()),
            new RunningTime(System::nanoTime),
            InstantSource.system());
    SystemStore.fence(context.system(), lease.writes());
    Transport transport = DataPlane.transport(context.self().tls(), context.settings().dataPlane());
    ClusterReach cluster = context.cluster();
    this.agent =
        new AgentAssembly(
            context,
            new AgentAssembly.Sources(
                transport,
                DataPlane.copiesOnMembers(context),
                () -> FileWiring.nodes(context, cluster),
                () ->
                    FileWiring.memberNames(
                        context, id -> roster.flatMap(known -> known.find(id)))));
    FleetFiles store = agent.files().fleet();
    this.files = new FileWiring(context, agent.files());
    this.logs = new RelayedLogs(agent.logs(), store, NodeRelay.of(context), InstantSource.system());
    this.dataPlane = new DataPlane(context, agent.bundles(), agent.files().downloads());
    this.channels = new MemberChannels(context, dataPlane, transport);
    this.ports = new ContextWiring(context, channels, dataPlane.host());
    this.kubernetes = new KubernetesWiring(context, ports.secrets());
    this.address = new AddressWiring(context, api, channels);
    // The core's records go into the stream of security-services, which need not be installed.
    Audit audit = ports.audit(Protocol.POLICY_ENGINE, context.node(), false);
    this.security = new SecurityWiring(context, channels.streams(), audit);
    this.writes = OutageWiring.probe(context);
    this.probe = new JournalProbe(writes::check, System::nanoTime);
    SystemStore.observe(context.system(), this::written);
    this.hold =
        new HoldWatch(
            new RestoreHold(SystemStore.of(context.system()).records()),
            context.self().directory());
    this.gateway =
        new GatewayWiring(
            context,
            roster,
            new GatewayWiring.Features(
                ports, channels, files, store, security.policy(), lease, hold::isHeld));
    agent.probe(kubernetes.runtime()::capability);
  }

  private void written(long nanos, boolean succeeded) {
    agent.latencies().written(nanos, succeeded);
    probe.written(succeeded);
    writes.written(succeeded);
  }

  /** Starts the actors and timers; the shard regions must have started. */
  ActorRef<NodeAgent.Command> start() {
    BasicSporeClient.Ports gossip =
        new BasicSporeClient.Ports(
            context.self().signer(),
            context.spores(),
            InstantSource.system(),
            System::nanoTime,
            PublishPace.DEFAULT);
    AgentAssembly.Started started =
        agent.start(
            new AgentAssembly.Ports(
                BasicSporeClient.create(gossip, agent.firstFacts(dataPlane.port())),
                dataPlane.access(),
                channels.streams(),
                this::facilities,
                security.policy(),
                files.attempts(),
                new LateLogs.OfEntities(context.entities()),
                new EntityOffers(context.node(), context.entities())),
            UPKEEP);
    dataPlane.start(started.bundles());
    files.start();
    healing = new HealingWiring(context, started.bundles(), dataPlane);
    healing.start();
    security.start();
    address.start();
    RoleWiring.start(context, agent::memory);
    new ReserverWiring(context).start();
    context.repeatBlocking("checking the journal", JournalProbe.INTERVAL, probe);
    return started.agent();
  }

  /** The copying of bundles; only after {@link #start}. */
  HealingWiring healing() {
    return Objects.requireNonNull(healing);
  }

  private Map<Facility, Object> facilities(Manifest manifest) {
    Map<Facility, Object> all = ports.fleetPorts(manifest, context.node());
    if (manifest.declaration().extras().permissions().contains(Extras.KUBERNETES)) {
      all.put(Facility.KUBERNETES, kubernetes.runtime());
    }
    return all;
  }

  /** The metrics of these features, of the fleet's state and of the checkpoints. */
  MetricSnapshots metrics(NodeMetrics node, ProofWiring proof) {
    MemoryReading memory = agent.memory();
    List<Metric> own =
        Stream.of(
                node.all(),
                taskMetrics.counts(),
                agent.bundles().metrics(),
                NodeMetrics.of(memory),
                NodeMetrics.ofSlots(memory.slots()),
                List.of(NodeMetrics.leakedLoaders(agent.leaked()), probe.metric()),
                proof.metrics(),
                address.metrics(),
                agent.bundles().budgets())
            .flatMap(List::stream)
            .toList();
    return Exposition.of(
        Stream.concat(own.stream(), agent.componentMetrics().beside(own).stream()).toList(),
        Stream.concat(taskMetrics.histograms().stream(), agent.latencies().histograms().stream())
            .toList());
  }

  @Override
  public void close() {
    address.close();
    CompletableFuture<Void> k3sEnd =
        CompletableFuture.runAsync(kubernetes.runtime()::close, Thread::startVirtualThread);
    agent.close(
        () -> {
          dataPlane.close();
          channels.close();
        });
    // The wait is bounded; the process that started this one kills any leftovers.
    k3sEnd.join();
    context.blocking().shutdownNow();
  }
}
