package io.mycelium.node.boot;

import com.typesafe.config.Config;
import io.mycelium.actors.agent.DynamicComponentManager;
import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.agent.fetch.PeerFirstBundles;
import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.memory.MemoryPorts;
import io.mycelium.actors.agent.memory.MemoryReading;
import io.mycelium.actors.agent.memory.MemorySettings;
import io.mycelium.actors.agent.peer.DeliveryNotes;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.peer.PeerReputation;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.actors.agent.peer.RecentRequesters;
import io.mycelium.actors.agent.peer.SporeCopies;
import io.mycelium.actors.agent.resource.ResourceMonitor;
import io.mycelium.actors.agent.resource.SystemResources;
import io.mycelium.actors.agent.slot.RuntimeSlots;
import io.mycelium.actors.agent.slot.Tiers;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.instance.AgentPort;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.instance.ComponentCommand;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.instance.InstanceId;
import io.mycelium.actors.instance.Lease;
import io.mycelium.actors.keyvalue.FleetKeyValueStore;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.spore.BasicSporeClient;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.PublishPace;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.spore.SporeDrops;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.node.api.Metric;
import io.mycelium.node.identity.Expulsion;
import io.mycelium.node.metrics.ComponentMetrics;
import io.mycelium.node.settings.ComponentValues;
import io.mycelium.node.settings.NodeFolders;
import io.mycelium.node.settings.NodeSettings;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.confinement.CgroupConfinement;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.layer.ComponentRuntime;
import io.mycelium.runtime.layer.ExitWitness;
import io.mycelium.runtime.leak.FullHeap;
import io.mycelium.runtime.leak.HeapDumps;
import io.mycelium.runtime.leak.LeakLimits;
import io.mycelium.runtime.leak.RetainedHeap;
import io.mycelium.runtime.program.Programs;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that does work on this node, made and joined: disk cache, data plane, runtime, and the tree
 * of local actors that fetches, loads, runs and gossips.
 */
final class NodeHands implements AutoCloseable {
  private static final Duration RESOURCES_EVERY = Duration.ofSeconds(5);

  /** How often other nodes are asked what they have, where their cards do not say it well. */
  private static final Duration INVENTORIES_EVERY = Duration.ofSeconds(30);

  private static final int RENEWALS_PER_LEASE = 3;
  private static final Logger LOG = LoggerFactory.getLogger(NodeHands.class);

  private final ActorSystem<?> system;
  private final NodeId node;
  private final SporeBoard spores;
  private final ComponentRegistry registry;
  private final FollowedReleases releases;
  private final EndedByFile endedBy;
  private final PeerEndpoints doors;
  private final SporeCopies copies;
  private final NodeCache cache;
  private final HeapDumps dumps;
  private final ComponentRuntime runtime;
  private final Tiers tiers;
  private final Programs programs;
  private final ComponentMetrics metrics = new ComponentMetrics();
  private final DataPlane dataPlane;
  private final ComponentDistributionClient client;
  private final TrustedSources trusted;
  private final ZoneBudgets zones;
  private final Reputation opinions;
  private final RecentRequesters seekers = new RecentRequesters(System::nanoTime);
  private final AtomicLong incarnation = new AtomicLong();
  private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
  private final NodeFolders folders;
  private final Duration heapInterval;
  private final AgentLine line;
  private final AtomicReference<MemoryReading> memory;
  private final ComponentValues values;

  /**
   * What the hands are made for.
   *
   * @param node whose they are
   * @param folders where they keep things
   * @param host the address of the data plane, an IP literal
   * @param source the fleet's own folder of bundles
   * @param transport what goes around the data plane
   * @param expulsion what it does about revoked nodes
   * @param settings what the operator has set
   */
  record Place(
      NodeId node,
      NodeFolders folders,
      String host,
      Path source,
      Transport transport,
      Expulsion expulsion,
      NodeSettings settings) {}

  /** Opens the cache and the data plane; starts no actor yet. */
  NodeHands(ActorSystem<?> system, SporeBoard spores, ComponentRegistry registry, Place place) {
    this.system = system;
    this.node = place.node();
    this.spores = spores;
    this.registry = registry;
    this.folders = place.folders();
    this.heapInterval = place.settings().heapInterval();
    this.releases = new FollowedReleases(system, spores, registry, place);
    this.memory =
        new AtomicReference<>(
            MemoryReading.nothingHeld(MemorySettings.from(system.settings().config()).limits()));
    this.values = place.settings().components();
    this.line = new AgentLine(node, incarnation, values);
    this.opinions = new Reputation(node, InstantSource.system(), new SecureRandom());
    this.endedBy = new EndedByFile(folders.endedBy());
    ExitWitness.install(endedBy::write);
    FullHeap fullHeap =
        new FullHeap(
            folders.fullHeap(),
            Runtime.getRuntime().maxMemory(),
            LeakLimits.DEFAULTS.keepFreeBytes(),
            FullHeap.WALK_LIMIT);
    endedBy.write(fullHeap.last());
    fullHeap.arm().ifPresent(why -> LOG.warn("a full heap would not be explained: {}", why));
    this.dumps = new HeapDumps(folders.dumps(), LeakLimits.DEFAULTS, System::nanoTime);
    this.runtime =
        ComponentRuntime.create(
            RuntimeLimits.DEFAULTS.withCollectionInterval(place.settings().collectionInterval()),
            dumps);
    this.doors = new PeerEndpoints(system, new ClusterReach(system)::home);
    this.copies =
        new SporeCopies(
            node,
            spores::current,
            new ClusterReach(system),
            registry::isWithdrawn,
            doors::inventoryOf);
    this.cache =
        new NodeCache(folders.cache(), place.settings().cache(), registry::releases, copies);
    this.dataPlane = new DataPlane(place, cache, registry, spores);
    Confinement confinement = CgroupConfinement.ofThisProcess();
    this.programs =
        new Programs(
            node.value(),
            Programs.Limits.DEFAULTS.within(place.settings().processes()),
            confinement,
            (after, action) ->
                CompletableFuture.delayedExecutor(after.toMillis(), TimeUnit.MILLISECONDS, blocking)
                    .execute(action),
            System::nanoTime);
    this.tiers =
        NodeTiers.of(node, runtime, confinement, folders.processes(), place.settings(), blocking);
    this.client =
        new ComponentDistributionClient(
            cache.disk(), TransferLimits.defaults(), new SecureRandom(), System::nanoTime);
    this.trusted = TrustedSources.open(place, cache.disk(), InstantSource.system());
    this.zones =
        new ZoneBudgets(place.settings(), spores, new ClusterReach(system), folders.budgets());
  }

  /** The port of the data plane. */
  int dataPort() {
    return dataPlane.port();
  }

  /** Which node may have which bundle, as this one has it in its settings. */
  BundleAccess access() {
    return dataPlane.access();
  }

  /** The hands as the instances of this node see them; there before the actors are. */
  AgentPort asSeenByInstances() {
    return line;
  }

  /** The release log as this node follows it. */
  FollowedReleases releases() {
    return releases;
  }

  /** The bundles on disk. */
  NodeCache cache() {
    return cache;
  }

  /** The names of the slots whose unload is not proven although its time is over. */
  List<String> leaked() {
    return runtime.leaked();
  }

  /** What the components hold; null before it was measured. */
  MemoryReading memory() {
    return memory.get();
  }

  /** What this node thinks of its peers as sources. */
  Reputation opinions() {
    return opinions;
  }

  /** Measures the heap that each slot keeps alive. */
  CompletableFuture<RetainedHeap.Answer> measureHeap() {
    return runtime.measureHeap(dumps);
  }

  /** What this node downloads. */
  Swarms swarms() {
    return client.swarms();
  }

  /** What came over metered links. */
  List<Metric> budgets() {
    return TrustedSources.metrics(
        Stream.concat(trusted.budgets().stream(), zones.all().stream()).toList());
  }

  /** What the components show. */
  ComponentMetrics metrics() {
    return metrics;
  }

  /** Starts the actors of the hands; {@code facts} is what the node's card says at first. */
  ActorRef<NodeAgent.Command> start(
      Entities entities,
      ObservationSigner witness,
      BasicSporeClient.Ports sporePorts,
      CardFacts facts) {
    PeerReputation reputation = reputation(sporePorts.signer());
    HeldBundles bundles = bundles(reputation);
    NodeAgent.Parts parts =
        new NodeAgent.Parts(
            spores,
            BasicSporeClient.create(sporePorts, facts),
            announce -> releases.reader(entities, blocking, announce),
            changed ->
                ResourceMonitor.create(
                    new ResourceMonitor.Ports(
                        new SystemResources(folders.cache(), memory::get),
                        blocking,
                        RESOURCES_EVERY,
                        changed)),
            started ->
                DynamicComponentManager.create(
                    new DynamicComponentManager.Settings(
                        bundles,
                        slots(entities),
                        blocking,
                        started,
                        renewInterval(),
                        lease -> renew(entities, lease),
                        witness::tell,
                        new MemoryPorts(
                            MemorySettings.from(system.settings().config()),
                            (component, generation, reason) ->
                                tell(
                                    entities,
                                    component,
                                    new ComponentCommand.Evict(generation, reason)),
                            memory::set),
                        endedBy,
                        component -> tell(entities, component, new ComponentCommand.Stocked())),
                    System::nanoTime));
    ActorRef<NodeAgent.Command> agent =
        system.systemActorOf(NodeAgent.create(incarnation, parts), "node-agent", Props.empty());
    line.connect(agent);
    PeerEndpoint.Address address = new PeerEndpoint.Address(node, facts.host(), dataPort());
    system.systemActorOf(
        PeerEndpoint.create(
            address,
            dataPlane.tickets(),
            new PeerEndpoint.Terms(
                bundles::share,
                bundles::complete,
                dataPlane.access(),
                new ClusterReach(system)::home,
                reputation,
                seekers),
            notes(sporePorts.signer())),
        "peer-door",
        Props.empty());
    cache.onEviction(eviction -> blocking.execute(() -> gone(entities, bundles, eviction)));
    cache.scrub(bundles::repair);
    blocking.execute(bundles::refresh);
    measureHeapEvery(heapInterval);
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                INVENTORIES_EVERY, INVENTORIES_EVERY, copies::ask, system.executionContext());
    return agent;
  }

  /** So that nobody has to ask for what components hold. */
  private void measureHeapEvery(Duration interval) {
    if (!interval.isZero()) {
      HeapMeasurements measurements = new HeapMeasurements(this::memory, this::measureHeap);
      var _ =
          system
              .scheduler()
              .scheduleWithFixedDelay(
                  firstMeasurement(interval),
                  interval,
                  measurements::look,
                  system.executionContext());
    }
  }

  /** Not in step with the other nodes: each stands still while it writes its dump. */
  private static Duration firstMeasurement(Duration interval) {
    return interval.plus(Duration.ofMillis(new SecureRandom().nextLong(interval.toMillis() + 1)));
  }

  /** The card of this node and the instances that had a bundle hear that it is gone. */
  private void gone(Entities entities, HeldBundles bundles, Eviction eviction) {
    bundles.refresh();
    if (eviction.complete()) {
      for (ContentRelease release : eviction.releases()) {
        tell(
            entities,
            release.component(),
            new AgentReport.Removed(
                release.version(), eviction.root(), eviction.freedBytes(), eviction.why()));
      }
    }
  }

  private PeerReputation reputation(CardSigner signer) {
    return new PeerReputation(
        doors,
        new PeerReputation.Ports(
            opinions,
            new ReputationFile(folders.reputation(), opinions),
            registry::chunk,
            signer,
            InstantSource.system()));
  }

  private DeliveryNotes notes(CardSigner signer) {
    return new DeliveryNotes(
        new ChunkRecheck(cache.disk()), signer, InstantSource.system(), blocking);
  }

  private HeldBundles bundles(PeerReputation reputation) {
    PeerSearch search =
        new PeerSearch(
            doors,
            node,
            PeerSights.of(node, spores, new ClusterReach(system), seekers, this::replacesRevoked),
            dataPlane.transport(),
            reputation,
            new SecureRandom());
    PeerFirstBundles peerFirst =
        new PeerFirstBundles(
            new PeerFirstBundles.Disk(cache.disk(), cache.uses()),
            client,
            new PeerFirstBundles.Origins(
                this::release,
                registry::firstManifest,
                new MeteredPeers(search, zones),
                trusted.all(),
                root -> dataPlane.access().refusal(root, node)),
            System::nanoTime,
            InstantSource.system());
    return new HeldBundles(
        cache.disk(), peerFirst, held -> line.describe(facts -> facts.withHoldings(held)));
  }

  private boolean replacesRevoked(Digest root) {
    return registry.replacesRevoked(root, revoked -> cache.disk().open(revoked).isPresent());
  }

  private Optional<VerifiedManifest> release(Wanted wanted) {
    return registry.manifest(wanted.component(), wanted.version());
  }

  private RuntimeSlots slots(Entities entities) {
    return new RuntimeSlots(
        node,
        tiers,
        cache.disk(),
        this::release,
        component -> facilities(entities, component),
        folders.slots());
  }

  private NodeFacilities facilities(Entities entities, ComponentId component) {
    var log = LoggerFactory.getLogger("component." + component);
    return new NodeFacilities(
        (level, text) -> {
          switch (level) {
            case DEBUG -> log.debug("{}", text);
            case INFO -> log.info("{}", text);
            case WARN -> log.warn("{}", text);
            case ERROR -> log.error("{}", text);
          }
        },
        new FleetKeyValueStore(
            system, entities, component, new KeyValueWriter(node, incarnation.get())),
        values.of(component),
        metrics.open(component),
        new SporeMembers(node, spores, new ClusterReach(system), opinions),
        programs.of(component));
  }

  private Duration renewInterval() {
    Config config = system.settings().config();
    return ComponentSettings.from(config).leaseTtl().dividedBy(RENEWALS_PER_LEASE);
  }

  private static void renew(Entities entities, Lease lease) {
    entities.tell(
        ComponentActor.KEY,
        new InstanceId(lease.node(), lease.component()).toString(),
        new ComponentCommand.Renew(lease, null));
  }

  private void tell(Entities entities, ComponentId component, ComponentCommand command) {
    entities.tell(ComponentActor.KEY, new InstanceId(node, component).toString(), command);
  }

  /** What the spore client works with. */
  BasicSporeClient.Ports sporePorts(CardSigner signer) {
    ClusterReach reach = new ClusterReach(system);
    return new BasicSporeClient.Ports(
        signer,
        spores,
        SporeDrops.ID.get(system.classicSystem()),
        () -> reach.get().members(),
        InstantSource.system(),
        System::nanoTime,
        PublishPace.DEFAULT);
  }

  @Override
  public void close() {
    CompletableFuture<Void> programsEnd = programs.end();
    dataPlane.close();
    cache.close();
    runtime.close();
    dumps.close();
    // Within their limit; what is left then is ended by whoever has started this process.
    programsEnd.join();
    blocking.shutdownNow();
  }
}
