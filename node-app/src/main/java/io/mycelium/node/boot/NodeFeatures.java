package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.fetch.Peers;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.task.TaskObserver;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.node.api.Metric;
import io.mycelium.node.api.actors.LiveFleet;
import io.mycelium.node.api.actors.MemoryOrders;
import io.mycelium.node.api.actors.SubmissionPace;
import io.mycelium.node.api.actors.TaskBoard;
import io.mycelium.node.attempt.AttemptSlots;
import io.mycelium.node.attempt.LateLogs;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.metrics.ComponentMetrics;
import io.mycelium.node.metrics.Exposition;
import io.mycelium.node.metrics.JournalProbe;
import io.mycelium.node.metrics.Latencies;
import io.mycelium.node.metrics.NodeMetrics;
import io.mycelium.node.metrics.TaskMetrics;
import io.mycelium.node.metrics.TimedSlots;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.plugin.SystemStore;
import io.mycelium.runtime.health.AttemptPorts;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The features of a node, opened in the order in which they depend on each other. A new feature
 * gets a wiring class of its own, and a line here to open, start and close it.
 */
final class NodeFeatures implements AutoCloseable {
  private final NodeContext context;
  private final LeaseKeeper lease;
  private final FollowedReleases releases;
  private final FileWiring files;
  private final RuntimeWiring runtime;
  private final AgentWiring agent;
  private final CacheWiring cache;
  private final DataPlane dataPlane;
  private final PeerWiring peers;
  private final DownloadWiring downloads;
  private final ContextWiring ports;
  private final AddressWiring address;
  private final SecurityWiring security;
  private final LogWiring logs;
  private final JournalProbe probe;
  private final SubmissionPace pace = new SubmissionPace(System::nanoTime);
  private final ComponentMetrics componentMetrics = new ComponentMetrics();
  private final TaskMetrics taskMetrics = new TaskMetrics(System::nanoTime);
  private final Latencies latencies = new Latencies();

  /** Opens the cache and the data plane; starts no actor yet. */
  NodeFeatures(NodeContext context, NodeSetup setup, CardSigner signer) {
    this.context = context;
    this.lease = LeaseWiring.start(context);
    this.releases = new FollowedReleases(context, setup.expulsion());
    this.files = new FileWiring(context, setup, this::sourcesOfFiles);
    this.logs = new LogWiring(context, files.store(), NodeRelay.of(context));
    this.runtime = new RuntimeWiring(context);
    this.agent = new AgentWiring(context, signer, runtime, releases);
    this.cache = new CacheWiring(context, CacheWiring.copiesOnMembers(context));
    this.dataPlane = new DataPlane(context, setup, cache.cache(), files.shared());
    this.peers = new PeerWiring(context, cache.cache(), dataPlane.transport(), signer);
    this.ports = new ContextWiring(context, setup, agent.line(), signer, dataPlane);
    this.address = new AddressWiring(context, setup, ports, AttemptPorts::of);
    this.security = new SecurityWiring(context, setup, agent.line(), ports);
    this.downloads = new DownloadWiring(context, cache.cache(), setup.source(), Duration.ZERO);
    this.probe = new JournalProbe(SystemStore.of(context.system()).reader(), System::nanoTime);
    SystemStore.observe(context.system(), this::written);
  }

  private void written(long nanos, boolean succeeded) {
    latencies.written(nanos, succeeded);
    probe.written(succeeded);
  }

  private Peers sourcesOfFiles(List<NodeId> holders) {
    return downloads.metered(peers.search().among(holders));
  }

  /** Starts the actors and timers; {@code facts} is the first content of the node's card. */
  ActorRef<NodeAgent.Command> start(CardFacts facts, ObservationSigner observations) {
    HeldBundles bundles =
        downloads.bundles(peers.search(), dataPlane.access(), agent.line(), latencies);
    FacilityWiring facilities =
        new FacilityWiring(
            context,
            agent.line(),
            componentMetrics,
            peers.opinions(),
            runtime.programs(),
            ports::ports);
    ActorRef<NodeAgent.Command> started =
        agent.start(
            facts,
            bundles,
            security.policed(
                new TimedSlots(
                    new AttemptSlots(
                        runtime.slots(cache.cache(), facilities), files.attempts(), logs.folder()),
                    latencies,
                    System::nanoTime)),
            observations);
    peers.start(dataPlane, facts.host(), bundles, files.shared());
    files.start();
    cache.start(bundles);
    HealingWiring.start(context, bundles, dataPlane);
    runtime.start();
    logs.start(files.attempts(), new LateLogs.OfEntities(context.entities()), LogFolder::expire);
    security.start(runtime::memory);
    address.start();
    return started;
  }

  /** The parts of this node that the HTTP API queries and sends commands to. */
  LiveFleet.Parts api(
      JournalReader journal, NodeSetup setup, Supplier<Readiness> readiness, ProofWiring proof) {
    NodeMetrics node =
        new NodeMetrics(context.system(), context.spores(), context.workers(), context.registry());
    context.repeatBlocking("checking the journal", JournalProbe.INTERVAL, probe);
    return new LiveFleet.Parts(
        context.system(),
        context.entities(),
        journal,
        probe::hasJustWritten,
        pace,
        new TaskBoard(
            journal,
            ViewSettings.from(context.system().settings().config()),
            context.folders().taskList(),
            proof::basis,
            InstantSource.system()),
        context.spores(),
        context.workers(),
        peers.opinions(),
        context.registry(),
        dataPlane.access(),
        readiness,
        () -> metrics(node, proof),
        downloads.swarms(),
        releases::witnesses,
        setup.expulsion()::obeyOfOthers,
        setup.names(),
        agent.line()::settings,
        cache.api(),
        new MemoryOrders(context.node(), runtime::memory, runtime::measureHeap),
        security.policy(),
        security.facts(),
        logs.sources(),
        files.store(),
        context.live().reading(LiveKeys::erasesTasks)::get,
        ports.kubernetes()::evictOn,
        System::nanoTime);
  }

  private MetricSnapshots metrics(NodeMetrics node, ProofWiring proof) {
    MemoryReading memory = runtime.memory();
    List<Metric> own =
        Stream.of(
                node.all(),
                taskMetrics.counts(),
                NodeMetrics.ofCache(
                    cache.cache().usage().measure(), cache.cache().disk().counters()),
                NodeMetrics.of(downloads.swarms().totals()),
                NodeMetrics.ofPeers(peers.opinions()),
                NodeMetrics.of(memory),
                NodeMetrics.ofSlots(memory.slots()),
                List.of(NodeMetrics.leakedLoaders(runtime.leaked()), probe.metric()),
                proof.metrics(),
                address.metrics(),
                downloads.budgets())
            .flatMap(List::stream)
            .toList();
    return Exposition.of(
        Stream.concat(own.stream(), componentMetrics.beside(own).stream()).toList(),
        Stream.concat(taskMetrics.histograms().stream(), latencies.histograms().stream()).toList());
  }

  /** Follows the tasks whose entities this node hosts. */
  TaskObserver taskObserver() {
    return taskMetrics.and(pace);
  }

  /** The number of tasks in this node's queue. */
  long waitingTasks() {
    return taskMetrics.waiting();
  }

  /** The input that those tasks hold together. */
  long waitingInputBytes() {
    return taskMetrics.waitingInputBytes();
  }

  /** This member's lease. */
  LeaseKeeper lease() {
    return lease;
  }

  /** The files of tasks. */
  FileWiring files() {
    return files;
  }

  /** The node's cache of bundles. */
  ComponentDiskCache disk() {
    return cache.cache().disk();
  }

  /** The reason why the node can't write its directory; empty if it can. */
  Optional<String> directoryProblem() {
    return agent.directoryProblem();
  }

  /** The port to the agent; it can be used before {@link #start}. */
  AgentPort agent() {
    return agent.line();
  }

  /** The wiring of the component facilities that the HTTP API also uses. */
  ContextWiring ports() {
    return ports;
  }

  /** The ports of services. */
  AddressWiring address() {
    return address;
  }

  /** The logs of attempts. */
  LogWiring logs() {
    return logs;
  }

  /** The security policy and the record of refused logins. */
  SecurityWiring security() {
    return security;
  }

  /** This node's verified copy of the release log. */
  FollowedReleases releases() {
    return releases;
  }

  /** The memory that components hold, and their limits. */
  MemoryReading memory() {
    return runtime.memory();
  }

  /** How this node can confine programs. May block. */
  List<Capability> confinement() {
    return runtime.capabilities();
  }

  /** The port of the data plane. */
  int dataPort() {
    return dataPlane.port();
  }

  @Override
  public void close() {
    address.close();
    CompletableFuture<Void> programsEnd = runtime.endPrograms();
    CompletableFuture<Void> k3sEnd =
        CompletableFuture.runAsync(ports.kubernetes().runtime()::close, Thread::startVirtualThread);
    dataPlane.close();
    ports.close();
    cache.close();
    files.close();
    runtime.close();
    // Both waits are bounded; the process that started this one kills any leftovers.
    programsEnd.join();
    k3sEnd.join();
    context.blocking().shutdownNow();
  }
}
