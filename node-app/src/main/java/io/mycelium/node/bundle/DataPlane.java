package io.mycelium.node.bundle;

import io.mycelium.actors.agent.peer.DeliveryNotes;
import io.mycelium.actors.agent.peer.PeerEndpoint;
import io.mycelium.actors.agent.peer.SporeCopies;
import io.mycelium.actors.release.PolicyCache;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.cluster.MutualTls;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.ChunkRecheck;
import io.mycelium.distribution.cache.ContentRelease;
import io.mycelium.distribution.cache.Copies;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.peer.BundleAccess;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.PeerLimits;
import io.mycelium.distribution.peer.PeerServer;
import io.mycelium.distribution.peer.PeerServerSettings;
import io.mycelium.distribution.peer.TicketBook;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.machine.settings.DataPlaneSettings;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.lifecycle.Releases;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** A member's port for bundles, files and channels, with its rules of access. */
public final class DataPlane implements AutoCloseable {
  private static final Duration TICKET_LIFE = Duration.ofSeconds(30);

  /** How often other nodes are asked for their bundles, where their cards do not tell enough. */
  private static final Duration INVENTORIES_EVERY = Duration.ofSeconds(30);

  /**
   * Well below {@link PolicyCache#MAX_AGE}, since a round uses the rules that the last asked for.
   */
  private static final Duration SPARE_BUNDLES_EVERY = Duration.ofSeconds(20);

  private final NodeContext context;
  private final BundleWiring bundles;
  private final FileDownloads files;
  private final TicketBook tickets =
      new TicketBook(new SecureRandom(), System::nanoTime, TICKET_LIFE);

  private final PolicyCache policies;
  private final BundleAccess access;
  private final SharedSource source;
  private final PeerServer server;

  /** Listens at once. */
  public DataPlane(NodeContext context, BundleWiring bundles, FileDownloads files) {
    DataPlaneSettings settings = context.settings().dataPlane();
    LocalNode self = context.self();
    this.context = context;
    this.bundles = bundles;
    this.files = files;
    this.policies = new PolicyCache(context.entities(), System::nanoTime);
    BundleAccess entitled = EntitledNodes.of(context);
    // Every node may have every file.
    this.access =
        self.expulsion()
            .revoked()
            .before(
                (root, asker) ->
                    entitled
                        .refusal(root, asker)
                        .filter(_ -> !files.isOnItsWay(root) && !files.isComplete(root)));
    this.source =
        new SharedSource(
            self.directory().source(),
            self.address().isAdvertised(),
            root ->
                context
                    .registry()
                    .firstManifest(root)
                    .map(known -> ContentLayout.of(known.manifest())));
    this.server =
        new PeerServer(
            new InetSocketAddress(self.address().bind(), self.address().dataPort()),
            tickets,
            root ->
                bundles.disk().share(root).or(() -> source.share(root)).or(() -> files.share(root)),
            new PeerServerSettings(
                bundles.transport(),
                PeerLimits.defaults().withMaxBytesPerSecond(settings.maxBytesPerSecond()),
                access),
            System::nanoTime);
    // The handshakes of a thousand waiting workers would delay the start, and be refused.
    server.acceptSlowly(true);
  }

  /** The copies on other members, which a member asks for from now on. */
  public static Copies copiesOnMembers(NodeContext context) {
    SporeCopies copies =
        new SporeCopies(
            context.node(),
            context.spores()::current,
            context.reach(),
            context.registry()::isWithdrawn,
            context.peers()::inventoryOf);
    context.repeat(INVENTORIES_EVERY, INVENTORIES_EVERY, copies::ask);
    return copies;
  }

  /** Starts to answer peers that ask for bundles. */
  public void start(HeldBundles held) {
    if (source.enabled()) {
      context.repeat(
          Duration.ZERO,
          SharedSource.EVERY,
          () -> Thread.startVirtualThread(() -> held.inSource(source.roots())));
    }
    context.repeatBlocking("looking for deleted bundles", INVENTORIES_EVERY, held::dropDeleted);
    context.repeatBlocking(
        "looking for superseded bundles",
        SPARE_BUNDLES_EVERY,
        () ->
            spare()
                .round(
                    bundles.disk(),
                    sourceCopies(),
                    this::superseded,
                    InstantSource.system().instant()));
    context.spawn(
        "peer-door",
        PeerEndpoint.create(
            new PeerEndpoint.Address(context.node(), context.self().address().ip(), port()),
            tickets,
            bundles.terms(root -> share(root, held), held, access),
            new DeliveryNotes(
                new ChunkRecheck(bundles.disk()),
                context.self().signer(),
                InstantSource.system(),
                context.blocking())));
  }

  /** The manifest of a content, if all its releases are superseded. */
  Optional<VerifiedManifest> superseded(Digest root) {
    List<ContentRelease> usable =
        context.registry().releases(root).stream().filter(each -> !each.withdrawn()).toList();
    return !usable.isEmpty() && usable.stream().allMatch(this::isSuperseded)
        ? context.registry().firstManifest(root)
        : Optional.empty();
  }

  private boolean isSuperseded(ContentRelease release) {
    Version held = release.version();
    Version newest =
        context
            .registry()
            .newest(release.component(), VersionRange.ANY)
            .map(Releases.Release::version)
            .orElse(held);
    if (held.equals(newest)) {
      return false;
    }
    PolicyCache.Heard heard = policies.rules(release.component());
    return heard.fresh() && SpareBundles.isSuperseded(held, newest, heard.rules());
  }

  SourceCopies sourceCopies() {
    return bundles.sourceCopies();
  }

  SpareBundles spare() {
    return bundles.spare();
  }

  private PeerEndpoint.Share share(Digest root, HeldBundles held) {
    // A worker that got no offer just after a publication would run the version before.
    if (files.isComplete(root) || source.has(root)) {
      return PeerEndpoint.Share.WHOLE;
    }
    return files.isOnItsWay(root) ? PeerEndpoint.Share.PART : held.share(root);
  }

  /** The node has started, and takes workers. */
  public void started() {
    server.acceptSlowly(false);
  }

  /** The transport of bundles, which also takes workers. */
  public static Transport transport(MutualTls tls, DataPlaneSettings settings) {
    Transport transport =
        switch (settings.protection()) {
          case TICKET -> Transport.plain();
          case TLS -> mutualTls(tls);
        };
    return settings.compression() ? Transport.packing(transport) : transport;
  }

  /** TLS with members and workers; {@link MutualTls#isWorker} tells them apart. */
  public static Transport mutualTls(MutualTls tls) {
    return Transport.tls(
        tls.context(), certificate -> new NodeId(tls.memberOrWorkerOf(certificate)));
  }

  /** Also accepts these channels. */
  public void serve(NodeChannels channels) {
    server.serve(channels);
  }

  /** The address that the data plane is bound to. */
  public InetAddress host() {
    return server.address().getAddress();
  }

  /** The port that the data plane listens on. */
  public int port() {
    return server.address().getPort();
  }

  SharedSource source() {
    return source;
  }

  /** Decides which node may have which bundle. */
  public BundleAccess access() {
    return access;
  }

  @Override
  public void close() {
    server.close();
  }
}
