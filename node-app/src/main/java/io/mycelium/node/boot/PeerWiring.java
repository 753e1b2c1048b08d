package io.mycelium.node.boot;

import io.mycelium.actors.agent.peer.DeliveryNotes;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.PeerReputation;
import io.mycelium.actors.agent.peer.PeerSearch;
import io.mycelium.actors.agent.peer.RecentRequesters;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;

/** Wires the exchange of bundles with other nodes: search, tickets, data plane and reputation. */
final class PeerWiring {
  private final NodeContext context;

  private final NodeCache cache;
  private final Transport transport;
  private final CardSigner signer;
  private final Reputation opinions;
  private final PeerReputation reputation;
  private final RecentRequesters requesters = new RecentRequesters(System::nanoTime);

  PeerWiring(NodeContext context, NodeCache cache, Transport transport, CardSigner signer) {
    this.context = context;

    this.cache = cache;
    this.transport = transport;
    this.signer = signer;
    this.opinions = new Reputation(context.node(), InstantSource.system(), new SecureRandom());
    this.reputation =
        new PeerReputation(
            context.peers(),
            new PeerReputation.Ports(
                opinions,
                new ReputationFile(context.folders().reputation(), opinions),
                context.registry()::chunk,
                signer,
                InstantSource.system()));
  }

  /** How this node rates its peers as sources. */
  Reputation opinions() {
    return opinions;
  }

  /** Finds the peers that have a bundle. */
  PeerSearch search() {
    return new PeerSearch(
        context.peers(),
        context.node(),
        PeerSights.of(
            context.node(), context.spores(), context.reach(), requesters, this::replacesRevoked),
        transport,
        reputation,
        new SecureRandom());
  }

  private boolean replacesRevoked(Digest root) {
    return context
        .registry()
        .replacesRevoked(root, revoked -> cache.disk().open(revoked).isPresent());
  }

  /** Starts to answer peers that ask for bundles. */
  void start(DataPlane dataPlane, String host, HeldBundles bundles, FileDownloads files) {
    SharedSource source = dataPlane.source();
    if (source.enabled()) {
      context.repeat(
          Duration.ZERO,
          SharedSource.EVERY,
          () -> Thread.startVirtualThread(() -> bundles.inSource(source.roots())));
    }
    context.spawn(
        "peer-door",
        PeerEndpoint.create(
            new PeerEndpoint.Address(context.node(), host, dataPlane.port()),
            dataPlane.tickets(),
            new PeerEndpoint.Terms(
                root -> share(root, bundles, files),
                bundles::complete,
                dataPlane.access(),
                context.cluster()::home,
                reputation,
                requesters),
            new DeliveryNotes(
                new ChunkRecheck(cache.disk()),
                signer,
                InstantSource.system(),
                context.blocking())));
  }

  private static PeerEndpoint.Share share(Digest root, HeldBundles bundles, FileDownloads files) {
    if (files.isComplete(root)) {
      return PeerEndpoint.Share.WHOLE;
    }
    return files.isOnItsWay(root) ? PeerEndpoint.Share.PART : bundles.share(root);
  }
}
