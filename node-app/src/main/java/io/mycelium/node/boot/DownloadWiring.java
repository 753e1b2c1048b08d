package io.mycelium.node.boot;

import io.mycelium.actors.agent.fetch.PeerFirstBundles;
import io.mycelium.actors.agent.fetch.Peers;
import io.mycelium.actors.agent.fetch.Wanted;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.download.ComponentDistributionClient;
import io.mycelium.distribution.download.Swarms;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.swarm.TransferLimits;
import io.mycelium.node.api.Metric;
import io.mycelium.node.metrics.Latencies;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Wires downloads: the client, the trusted sources and the budgets of metered links. */
final class DownloadWiring {
  private static final Duration CATCH_UP_POLL = Duration.ofMillis(20);

  private final Duration catchUpLimit;
  private final NodeContext context;
  private final NodeCache cache;
  private final ComponentDistributionClient client;
  private final TrustedSources trusted;
  private final ZoneBudgets zones;

  /**
   * Opens the sources; contacts none of them.
   *
   * @param source the fleet's own folder of bundles
   * @param catchUpLimit how long a download waits for its release to be read
   */
  DownloadWiring(NodeContext context, NodeCache cache, Path source, Duration catchUpLimit) {
    this.catchUpLimit = catchUpLimit;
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
                this::manifest,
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

  /** A worker can get an order before it has read as far in the release log as its instance. */
  private Optional<VerifiedManifest> manifest(Wanted wanted) {
    Deadline deadline = Deadline.after(catchUpLimit);
    while (context.manifest(wanted).isEmpty()
        && !deadline.isOver()
        && !Thread.currentThread().isInterrupted()) {
      Deadline.pauseUnlessInterrupted(CATCH_UP_POLL);
    }
    return context.manifest(wanted);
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
