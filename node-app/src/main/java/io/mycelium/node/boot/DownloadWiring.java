package io.mycelium.node.boot;

import io.mycelium.actors.agent.fetch.PeerFirstBundles;
import io.mycelium.actors.agent.fetch.Peers;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.node.api.Metric;
import io.mycelium.node.metrics.Latencies;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/** Wires downloads: the client, the trusted sources and the budgets of metered links. */
final class DownloadWiring {
  private final NodeContext context;
  private final NodeCache cache;
  private final ComponentDistributionClient client;
  private final TrustedSources trusted;
  private final ZoneBudgets zones;

  /**
   * Opens the sources; contacts none of them.
   *
   * @param source the fleet's own folder of bundles
   */
  DownloadWiring(NodeContext context, NodeCache cache, Path source) {
    this.context = context;
    this.cache = cache;
    this.client =
        new ComponentDistributionClient(
            cache.disk(), TransferLimits.defaults(), new SecureRandom(), System::nanoTime);
    this.trusted = TrustedSources.open(context, source, cache.disk(), InstantSource.system());
    this.zones =
        new ZoneBudgets(
            context.settings(), context.spores(), context.reach(), context.folders().budgets());
  }

  /** The bundles of this node, fetched on demand; its card follows what it holds. */
  HeldBundles bundles(PeerSearch peers, BundleAccess access, AgentLine agent, Latencies latencies) {
    PeerFirstBundles peerFirst =
        new PeerFirstBundles(
            new PeerFirstBundles.Disk(cache.disk(), cache.uses()),
            client,
            new PeerFirstBundles.Origins(
                context::manifest,
                context.registry()::firstManifest,
                metered(peers),
                trusted.all(),
                root -> access.refusal(root, context.node())),
            System::nanoTime,
            InstantSource.system());
    return new HeldBundles(
        cache.disk(),
        peerFirst,
        held -> agent.describe(facts -> facts.withHoldings(held)),
        latencies);
  }

  /** These peers within the budgets of metered links. */
  Peers metered(Peers peers) {
    return new MeteredPeers(peers, zones);
  }

  /** The downloads of this node. */
  Swarms swarms() {
    return client.swarms();
  }

  /** The use of each metered link. */
  List<Metric> budgets() {
    return TrustedSources.metrics(
        Stream.concat(trusted.budgets().stream(), zones.all().stream()).toList());
  }
}
