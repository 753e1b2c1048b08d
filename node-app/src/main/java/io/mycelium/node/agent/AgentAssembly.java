package io.mycelium.node.agent;

import io.mycelium.actors.agent.DynamicComponentManager;
import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.resource.ResourceMonitor;
import io.mycelium.actors.agent.resource.SystemResources;
import io.mycelium.actors.agent.slot.RuntimeSlots;
import io.mycelium.actors.agent.slot.Slots;
import io.mycelium.actors.capability.Capability;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ShardedInstances;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.spore.BasicSporeClient;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.machine.identity.WriteProbe;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.node.MemoryOrders;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.node.attempt.AttemptSlots;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.attempt.FoundAttempts;
import io.mycelium.node.attempt.KeptAttempts;
import io.mycelium.node.attempt.LateLogs;
import io.mycelium.node.attempt.LateStdouts;
import io.mycelium.node.bundle.BundleWiring;
import io.mycelium.node.bundle.HeldBundles;
import io.mycelium.node.capability.CapabilityWiring;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.file.LocalFiles;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.metrics.ComponentMetrics;
import io.mycelium.node.metrics.Latencies;
import io.mycelium.node.metrics.TimedSlots;
import io.mycelium.node.release.FollowedReleases;
import io.mycelium.node.security.DeniedSlots;
import io.mycelium.node.security.PolicedSlots;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.memory.SlotKey;
import io.mycelium.runtime.stream.StreamExchange;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/** The node agent with its releases, files, logs, runtime and bundles, on a member or a worker. */
public final class AgentAssembly {
  private static final Duration RESOURCES_EVERY = Duration.ofSeconds(5);
  private static final Duration DELETE_LOGS_EVERY = Duration.ofSeconds(5);
  private static final Duration STORE_LOGS_EVERY = Duration.ofSeconds(2);
  private static final Duration STORE_STDOUTS_EVERY = Duration.ofSeconds(1);

  /**
   * The sources of the node's bundles and files.
   *
   * @param transport connects to the members' data planes
   * @param copies the other holders of a bundle, for the eviction
   * @param fileNodes the nodes that keep files
   * @param fileNames their names
   */
  public record Sources(
      Transport transport,
      Copies copies,
      Supplier<FileNodes> fileNodes,
      Supplier<Map<NodeId, String>> fileNames) {}

  /**
   * The ports of the running agent.
   *
   * @param card publishes the node's card
   * @param access decides whether this node may have a bundle
   * @param facilities the ports of a new slot that lead to the fleet, in a map that can be changed
   * @param tasks takes logs and standard outputs that are stored after their attempt
   * @param offers decides on the programs of earlier incarnations
   */
  public record Ports(
      Behavior<BasicSporeClient.Command> card,
      BundleAccess access,
      StreamExchange streams,
      Function<Manifest, Map<Facility, Object>> facilities,
      PolicyGate policy,
      AttemptStore attempts,
      LateLogs.Tasks tasks,
      KeptAttempts.Tasks offers) {}

  /**
   * The timing and retention in which members and workers differ.
   *
   * @param releasesEvery how often the release log is read without news of it
   * @param policyEvery how often the loaded components are checked against the security policy
   * @param catchUpLimit how long a download waits for its release to be read
   * @param expiry deletes old logs
   */
  public record Upkeep(
      Duration releasesEvery,
      Duration policyEvery,
      Duration catchUpLimit,
      Consumer<LogFolder> expiry) {}

  /** The agent that has started, and its bundles. */
  public record Started(ActorRef<NodeAgent.Command> agent, HeldBundles bundles) {}

  private final NodeContext context;
  private final FollowedReleases releases;
  private final LocalFiles files;
  private final LogFolder logs;
  private final RuntimeWiring runtime;
  private final DirectoryWatch directory;
  private final BundleWiring bundles;
  private final AdoptionWiring adoptions;
  private final ObservationSigner observations;
  private final ComponentMetrics componentMetrics = new ComponentMetrics();
  private final Latencies latencies = new Latencies();
  private volatile @Nullable PlannedRestart restart;

  /** Opens the node's folders and its runtime; starts no actor, and opens no connection. */
  public AgentAssembly(NodeContext context, Sources sources) {
    NodeFolders folders = context.folders();
    LocalNode self = context.self();
    InstantSource clock = InstantSource.system();
    this.context = context;
    this.releases = new FollowedReleases(context);
    this.files =
        LocalFiles.open(
            context,
            sources.fileNodes(),
            sources.fileNames(),
            holders -> bundles().among(holders),
            node -> bundles().budgetOf(node));
    this.logs =
        new LogFolder(
            folders.attemptLogs(),
            LogSettings.from(context.config()),
            clock,
            folders.settledClock());
    FoundAttempts found = FoundAttempts.in(folders.attempts(), logs);
    this.runtime = new RuntimeWiring(context);
    this.directory =
        new DirectoryWatch(
            () -> WriteProbe.of(folders.root()),
            new SystemResources(folders.cache(), runtime::memory));
    this.bundles = new BundleWiring(context, sources.transport(), sources.copies(), found.images());
    this.adoptions = new AdoptionWiring(context, found, logs, runtime, bundles);
    this.observations =
        new ObservationSigner(
            new ObservationSigner.Self(
                self.identity().fleet(),
                self.signer(),
                () -> NodeCertificates.encoded(self.tls().certificate())),
            clock,
            context.entities());
  }

  /** Starts to probe the node's capabilities. Blocks. */
  public void probe(Supplier<Capability> kubernetes) {
    CapabilityWiring.start(context, runtime::capabilities, kubernetes);
  }

  /** Starts the agent and the timers of its parts. */
  public Started start(Ports ports, Upkeep upkeep) {
    HeldBundles held = bundles.held(ports.access(), upkeep.catchUpLimit(), latencies);
    RuntimeSlots loader = runtime.slots(bundles.disk(), facilities(ports)::of);
    Slots slots = slots(loader, ports, upkeep.policyEvery());
    ActorRef<NodeAgent.Command> agent =
        context
            .agent()
            .start(
                context,
                new NodeAgent.Parts(
                    context.spores(),
                    ports.card(),
                    announce -> releases.reader(announce, upkeep.releasesEvery()),
                    changed ->
                        ResourceMonitor.create(
                            new ResourceMonitor.Ports(
                                directory, context.blocking(), RESOURCES_EVERY, changed)),
                    started ->
                        DynamicComponentManager.create(
                            new DynamicComponentManager.Settings(
                                held,
                                slots,
                                context.blocking(),
                                started,
                                context.leaseRenewal(),
                                this::renew,
                                observations::tell,
                                runtime.memoryPorts(),
                                runtime.lastEnd(),
                                component ->
                                    context
                                        .instances()
                                        .tell(component, new ComponentCommand.Stocked())),
                            System::nanoTime)));
    restart = new PlannedRestart(context, logs, ports.offers(), loader.started());
    OrderlyStop.stopComponents(context, loader.started());
    bundles.start(held);
    runtime.start();
    LateLogs late = new LateLogs(ports.attempts(), ports.tasks());
    context.repeatBlocking(
        "deleting old logs", DELETE_LOGS_EVERY, () -> upkeep.expiry().accept(logs));
    context.repeatBlocking("storing logs", STORE_LOGS_EVERY, () -> logs.recover(late));
    context.repeatBlocking(
        "storing standard outputs",
        STORE_STDOUTS_EVERY,
        new LateStdouts(logs, ports.attempts(), ports.tasks()));
    return new Started(agent, held);
  }

  private SlotFacilities facilities(Ports ports) {
    return new SlotFacilities(
        context,
        componentMetrics,
        bundles.opinions(),
        runtime.programs(),
        ports.streams(),
        ports.facilities());
  }

  private Slots slots(Slots loader, Ports ports, Duration policyEvery) {
    Slots loading =
        new AttemptSlots(
            loader,
            ports.attempts(),
            logs,
            wanted -> context.manifest(wanted).filter(is -> is.manifest().runsSteps()).isPresent(),
            adoptions.start(ports.offers()));
    PolicyFacts facts = PolicyFacts.of(context);
    DeniedSlots denied = new DeniedSlots(ports.policy(), facts, context.node());
    context.repeatBlocking(
        "checking loaded components against the security policy",
        policyEvery,
        () -> denied.evict(memory().slots(), this::evict));
    return new PolicedSlots(
        new TimedSlots(loading, latencies, System::nanoTime),
        ports.policy(),
        facts,
        context.node(),
        denied);
  }

  private void evict(SlotKey slot, String why) {
    context.instances().tell(slot.component(), new ComponentCommand.Evict(slot.generation(), why));
  }

  private void renew(Lease lease) {
    new ShardedInstances(lease.node(), context.entities())
        .tell(lease.component(), new ComponentCommand.Renew(lease, null));
  }

  /** The first content of the node's card; to be taken before the release log is read. */
  public CardFacts firstFacts(int dataPort) {
    return new CardFacts(
        context.self().identity().fleet(),
        NodeKind.RHIZOMORPH,
        context.settings().zone(),
        context.self().address().ip(),
        dataPort,
        "",
        CardCapacity.NONE,
        HoldingsFilter.of(List.of()),
        false,
        new LogHead(0, context.registry().log().head().root()));
  }

  /** The capacity that the node reports at its start. */
  public Capacity capacity() {
    Runtime jvm = Runtime.getRuntime();
    return new Capacity(
        jvm.availableProcessors(),
        Math.min(jvm.maxMemory(), memory().limits().hardBytes()),
        context.settings().cache().maxBytes());
  }

  /** The memory that components hold, and their limits. */
  public MemoryReading memory() {
    return runtime.memory();
  }

  /** The memory of components as the API shows it. */
  public MemoryOrders memoryApi() {
    return new MemoryOrders(context.node(), runtime::memory, runtime::measureHeap);
  }

  /** The names of the slots whose unload was not proven in time. */
  public List<String> leaked() {
    return runtime.leaked();
  }

  /** The reason why the node can't write its directory; empty if it can. */
  public Optional<String> directoryProblem() {
    return directory.problem();
  }

  /** Erases the traces of tasks on this node. */
  public LocalErasure erasure() {
    return new LocalErasure(files.folder(), logs, context.folders().attempts());
  }

  /** This node's reading of the release log. */
  public FollowedReleases releases() {
    return releases;
  }

  /** The stored files of tasks. */
  public LocalFiles files() {
    return files;
  }

  /** The logs of attempts. */
  public LogFolder logs() {
    return logs;
  }

  /** The cache and the downloads. */
  public BundleWiring bundles() {
    return bundles;
  }

  /** Signs this node's observations with its current certificate. */
  public ObservationSigner observations() {
    return observations;
  }

  /** The metrics that components report. */
  public ComponentMetrics componentMetrics() {
    return componentMetrics;
  }

  /** The durations of downloads, loads and writes. */
  public Latencies latencies() {
    return latencies;
  }

  /** Takes a step of a planned restart, once the agent has started. Blocks. */
  public ControlLine.Prepared prepare(ControlLine.Step step) {
    return Objects.requireNonNull(restart).take(step);
  }

  /** Ends the programs, runs {@code disconnect} meanwhile, and then closes the rest. */
  public void close(Runnable disconnect) {
    CompletableFuture<Void> programsEnd = runtime.endPrograms();
    disconnect.run();
    bundles.close();
    files.downloads().close();
    runtime.close();
    // The wait is bounded; the process that started this one kills any leftovers.
    programsEnd.join();
  }
}
