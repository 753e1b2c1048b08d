package io.mycelium.node.boot;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.MutualTls;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.PeerLimits;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.machine.settings.DataPlaneSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;

/** The port on which this node gives others what it has, and who may come in there. */
final class DataPlane implements AutoCloseable {
  private static final Duration TICKET_LIFE = Duration.ofSeconds(30);

  private final TicketBook tickets =
      new TicketBook(new SecureRandom(), System::nanoTime, TICKET_LIFE);
  private final Transport transport;
  private final BundleAccess access;
  private final SharedSource source;
  private final PeerServer server;

  /** Listens at once. */
  DataPlane(NodeContext context, NodeSetup setup, NodeCache cache, FileDownloads files) {
    DataPlaneSettings settings = context.settings().dataPlane();
    this.transport = transport(setup.tls(), settings);
    BundleAccess entitled = EntitledNodes.of(context);
    // Every node may have every file.
    this.access =
        setup
            .expulsion()
            .revoked()
            .before(
                (root, asker) ->
                    entitled
                        .refusal(root, asker)
                        .filter(_ -> !files.isOnItsWay(root) && !files.isComplete(root)));
    this.source =
        new SharedSource(
            setup.source(),
            setup.address().isAdvertised(),
            root ->
                context
                    .registry()
                    .firstManifest(root)
                    .map(known -> ContentLayout.of(known.manifest())));
    this.server =
        new PeerServer(
            new InetSocketAddress(setup.address().bind(), setup.address().dataPort()),
            tickets,
            root ->
                cache.disk().share(root).or(() -> source.share(root)).or(() -> files.share(root)),
            new PeerServerSettings(
                transport,
                PeerLimits.defaults().withMaxBytesPerSecond(settings.maxBytesPerSecond()),
                access),
            System::nanoTime);
    // The handshakes of a thousand waiting workers would delay the start, and be refused.
    server.acceptSlowly(true);
  }

  /** The node has started, and takes workers. */
  void started() {
    server.acceptSlowly(false);
  }

  /** The transport of bundles, which also takes workers. */
  static Transport transport(MutualTls tls, DataPlaneSettings settings) {
    Transport transport =
        switch (settings.protection()) {
          case TICKET -> Transport.plain();
          case TLS -> mutualTls(tls);
        };
    return settings.compression() ? Transport.packing(transport) : transport;
  }

  /** TLS with members and workers; {@link MutualTls#isWorker} tells them apart. */
  static Transport mutualTls(MutualTls tls) {
    return Transport.tls(
        tls.context(), certificate -> new NodeId(tls.memberOrWorkerOf(certificate)));
  }

  /** Also accepts these channels. */
  void serve(NodeChannels channels) {
    server.serve(channels);
  }

  /** The address that it is bound to. */
  InetAddress host() {
    return server.address().getAddress();
  }

  int port() {
    return server.address().getPort();
  }

  SharedSource source() {
    return source;
  }

  TicketBook tickets() {
    return tickets;
  }

  Transport transport() {
    return transport;
  }

  BundleAccess access() {
    return access;
  }

  @Override
  public void close() {
    server.close();
  }
}
