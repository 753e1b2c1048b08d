package io.mycelium.node.bundle;

import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.PeerReputation;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.actors.agent.peer.RecentRequesters;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.actors.placement.FleetView;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.api.NodeId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CachedTree;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.cache.Eviction;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import io.mycelium.distribution.source.ByteBudget;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.node.api.Metric;
import io.mycelium.node.api.bundle.CacheOrders;
import io.mycelium.node.metrics.Latencies;
import io.mycelium.node.metrics.NodeMetrics;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.fetch.PeerFirstBundles;
import io.mycelium.runtime.fetch.Peers;
import io.mycelium.runtime.fetch.Wanted;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Wires the disk cache and the downloads from peers and trusted sources. */
public final class BundleWiring implements AutoCloseable {
  private static final Duration CATCH_UP_POLL = Duration.ofMillis(20);

  private final NodeContext context;
  private final SpareBundles spare;
  private final NodeCache cache;
  private final Transport transport;
  private final Reputation opinions;
  private final PeerReputation reputation;
  private final RecentRequesters requesters = new RecentRequesters(System::nanoTime);
  private final ComponentDistributionClient client;
  private final TrustedSources trusted;
  private final ZoneBudgets zones;

  /** Opens the cache and the sources, without connecting to any. */
  public BundleWiring(
      NodeContext context, Transport transport, Copies copies, Set<Path> keptTrees) {
    InstantSource clock = InstantSource.system();
    this.context = context;
    this.transport = transport;
    this.spare = new SpareBundles(context.self().directory().source());
    this.cache =
        new NodeCache(
            context.folders().cache(),
            context.settings().cache(),
            context.registry()::releases,
            spare.or(copies),
            keptTrees);
    this.opinions = new Reputation(context.node(), clock, new SecureRandom());
    this.reputation =
        new PeerReputation(
            context.peers(),
            new PeerReputation.Ports(
                opinions,
                new ReputationFile(context.folders().reputation(), opinions),
                context.registry()::chunk,
                context.self().signer(),
                clock));
    this.client =
        new ComponentDistributionClient(
            disk(), TransferLimits.defaults(), new SecureRandom(), System::nanoTime);
    this.trusted = TrustedSources.open(context, disk());
    this.zones = new ZoneBudgets(context);
  }

  /**
   * The bundles of this node, fetched on demand; its card lists them.
   *
   * @param catchUpLimit how long a download waits for its release to be read
   */
  public HeldBundles held(BundleAccess access, Duration catchUpLimit, Latencies latencies) {
    PeerFirstBundles peerFirst =
        new PeerFirstBundles(
            new PeerFirstBundles.Disk(disk(), cache.uses()),
            client,
            new PeerFirstBundles.Origins(
                wanted -> manifest(wanted, catchUpLimit),
                context.registry()::firstManifest,
                new MeteredPeers(search(), zones),
                trusted.all(),
                root -> access.refusal(root, context.node())),
            System::nanoTime,
            InstantSource.system());
    return new HeldBundles(
        disk(),
        peerFirst,
        held -> context.agent().describe(facts -> facts.withHoldings(held)),
        latencies);
  }

  /** A worker can get an order before it has read as far in the release log as its instance. */
  private Optional<VerifiedManifest> manifest(Wanted wanted, Duration catchUpLimit) {
    Deadline deadline = Deadline.after(catchUpLimit);
    while (context.manifest(wanted).isEmpty()
        && !deadline.isOver()
        && !Thread.currentThread().isInterrupted()) {
      Deadline.pauseUnlessInterrupted(CATCH_UP_POLL);
    }
    return context.manifest(wanted);
  }

  /** These peers as sources, within the budgets of metered links. */
  public Peers among(List<NodeId> holders) {
    return new MeteredPeers(search().among(holders), zones);
  }

  /** The budget for downloads from a node, if its zone has one. */
  public Optional<ByteBudget> budgetOf(NodeId node) {
    return zones.of(node);
  }

  private PeerSearch search() {
    PeerSearch.Sight sight =
        new PeerSearch.Sight(
            root ->
                context.spores().current().holdersOf(root, context.node()).stream()
                    .map(NodeCard::node)
                    .toList(),
            () ->
                context.reachableCards().stream()
                    .collect(
                        Collectors.toUnmodifiableMap(NodeCard::node, card -> card.facts().zone())),
            requesters,
            root ->
                context
                    .registry()
                    .replacesRevoked(root, revoked -> disk().open(revoked).isPresent()));
    return new PeerSearch(
        context.peers(), context.node(), sight, transport, reputation, new SecureRandom());
  }

  /** Starts the scrubber and the reports of evictions. */
  public void start(HeldBundles bundles) {
    cache.onEviction(eviction -> context.blocking().execute(() -> report(bundles, eviction)));
    cache.scrub(bundles::repair);
    context.blocking().execute(bundles::refresh);
  }

  /** Updates the card of this node and tells the instances that had the bundle. */
  private void report(HeldBundles bundles, Eviction eviction) {
    bundles.refresh();
    if (eviction.complete()) {
      for (ContentRelease release : eviction.releases()) {
        context
            .instances()
            .tell(
                release.component(),
                new AgentReport.Removed(
                    release.version(), eviction.root(), eviction.freedBytes(), eviction.why()));
      }
    }
  }

  /** The cache as the API shows it. */
  public CacheOrders api() {
    return new CacheOrders(
        context.node(),
        cache.disk(),
        cache.usage(),
        component ->
            context
                .registry()
                .resolve(component, VersionRange.ANY)
                .map(FleetView.ReleaseFacts::contentBytes));
  }

  /** Keeps one of the kept trees and its bundle on disk, until the result is run. */
  public Runnable keep(Path tree) {
    Optional<CachedTree> kept = disk().keptTree(tree);
    kept.ifPresent(used -> cache.uses().begin(used.root()));
    return () ->
        kept.ifPresent(
            used -> {
              used.release().run();
              cache.uses().end(used.root());
            });
  }

  /** The bundles on disk. */
  public ComponentDiskCache disk() {
    return cache.disk();
  }

  /** This node's ratings of its peers as sources. */
  public Reputation opinions() {
    return opinions;
  }

  /** The downloads of this node. */
  public Swarms swarms() {
    return client.swarms();
  }

  /** The metrics of the cache, the downloads and the peers. */
  public List<Metric> metrics() {
    return Stream.of(
            NodeMetrics.ofCache(cache.usage().measure(), disk().counters()),
            NodeMetrics.of(swarms().totals()),
            NodeMetrics.ofPeers(opinions))
        .flatMap(List::stream)
        .toList();
  }

  /** The use of each metered link. */
  public List<Metric> budgets() {
    return TrustedSources.metrics(
        Stream.concat(trusted.budgets().stream(), zones.all().stream()).toList());
  }

  SpareBundles spare() {
    return spare;
  }

  SourceCopies sourceCopies() {
    return trusted.copies();
  }

  Transport transport() {
    return transport;
  }

  /** The terms on which a member answers its peers. */
  PeerEndpoint.Terms terms(
      Function<Digest, PeerEndpoint.Share> share, HeldBundles held, BundleAccess access) {
    return new PeerEndpoint.Terms(
        share, held::complete, access, context.cluster()::home, reputation, requesters);
  }

  @Override
  public void close() {
    cache.close();
  }
}
