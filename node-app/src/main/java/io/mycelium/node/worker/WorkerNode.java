package io.mycelium.node.worker;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.registry.ReleaseLogReads;
import io.mycelium.actors.registry.StoredReleases;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.actors.worker.WorkerLease;
import io.mycelium.api.NodeId;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.cluster.ClusterProfile;
import io.mycelium.cluster.MutualTls;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.Expulsion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.lease.LeaseFile;
import io.mycelium.machine.lease.LeaseKeeper;
import io.mycelium.machine.settings.LinkSettings;
import io.mycelium.machine.settings.MemberSettings;
import io.mycelium.machine.settings.NodeAddress;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.DeathNotice;
import io.mycelium.machine.warden.MemberAddress;
import io.mycelium.machine.warden.NodeChannel;
import io.mycelium.node.bundle.DataPlane;
import io.mycelium.node.link.Frame;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.RunningNode;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A worker in this process: its actor system, its link and its lease. */
public final class WorkerNode implements RunningNode, Uplink.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerNode.class);
  private static final Duration RENEWAL_EVERY = Duration.ofMinutes(1);

  /** The lease that an offline worker grants itself at each tick. */
  private static final Duration OFFLINE_LEASE = Duration.ofSeconds(25);

  /** A new process waits this long for a link before it runs its standing orders. */
  private static final Duration FIRST_WAIT = Duration.ofSeconds(5);

  /** A worker goes offline this long before its lease ends, which the warden would enforce. */
  private static final Duration OFFLINE_MARGIN = Duration.ofSeconds(2);

  /** A worker has no cluster and serializes nothing for one. */
  private static final Config LOCAL_ACTORS =
      ConfigFactory.parseString("pekko.actor.provider = local, pekko.library-extensions = []");

  private final NodeChannel channel;
  private final String start = VersionGate.startName(UUID.randomUUID());
  private final String warden;

  private final CountDownLatch greeted = new CountDownLatch(1);

  private final KnownMembers members;
  private final Uplink uplink;
  private final LinkCalls calls;
  private final NodeContext context;
  private final WorkerFeatures features;
  private final LeaseFile leaseFile;
  private final OfflineWiring offline;
  private final LinkProbe probe;
  private final WaitReports waits;
  private volatile boolean started;
  private volatile boolean unreached;

  private long lastContactNanos;

  private WorkerNode(
      FleetDirectory fleet, ControlLine.Run order, NodeChannel channel, NodeAddress address) {
    String name = order.name();
    this.channel = channel;
    this.warden = DeathNotice.keyId(fleet.wardenPublicKey());
    NodeIdentity identity = fleet.identity(name);
    NodeId node = new NodeId(identity.nodeId());
    Path operator = fleet.root().resolve(FleetDirectory.OPERATOR_FILE);
    MemberSettings member =
        new MemberSettings(name, identity, address, Path.of(order.journal()), operator);
    Config config = LOCAL_ACTORS.withFallback(member.config());
    NodeSettings settings = NodeSettings.from(config);
    RevokedNodes revoked = RevokedNodes.open(fleet.revoked());
    SporeBoard spores = new SporeBoard(revoked::has);
    MutualTls tls = new MutualTls(identity, id -> !revoked.has(new NodeId(id)));
    Transport transport = DataPlane.transport(tls, settings.dataPlane());
    NodeChannels channels =
        new NodeChannels(transport, DataPlane.mutualTls(tls), (_, _, wire) -> wire.close());
    this.members =
        new KnownMembers(
            node, fleet.node(name), channels, spores, LinkSettings.from(config, fleet.root()));
    this.uplink = link(this);
    this.probe = new LinkProbe(this, () -> VersionGate.startName(UUID.randomUUID()), this::link);
    this.calls = new LinkCalls(uplink::send);
    LinkEntities entities = new LinkEntities(calls, spores);
    Expulsion expulsion =
        new Expulsion(node, revoked, _ -> {}, reason -> ended(Frame.Refused.ofRemoved(reason)));
    this.context =
        NodeContext.of(
            ActorSystem.create(Behaviors.empty(), ClusterProfile.SYSTEM, config),
            LocalNode.of(fleet, member, tls, expulsion),
            spores,
            new NodeContext.Fleet(
                entities,
                members,
                new PeerEndpoints(entities),
                new WorkerBoard(),
                () -> new NodeNames(Map.of(node.value(), name))));
    ReleaseLogReads log = new ReleaseLogReads(entities);
    context
        .registry()
        .store()
        .fetchFrom(index -> log.read(index, 1).toCompletableFuture().join().statements());
    this.leaseFile =
        new LeaseFile(context.system(), node, new LeaseFiles(context.folders().processes()));
    WorkerLink link = new WorkerLink(members, uplink, calls, members.routed(transport));
    this.waits = new WaitReports(fleet.node(name), channel, link);
    this.offline = new OfflineWiring(context, calls);
    this.features = new WorkerFeatures(context, link, offline, this::stop);
  }

  private Uplink link(Uplink.Listener listener) {
    return new Uplink(members, listener, System::nanoTime, new SecureRandom());
  }

  /** Returns when the worker takes tasks or is offline; waits for a gateway without a limit. */
  public static RunningNode start(
      FleetDirectory fleet, ControlLine.Run order, NodeChannel channel) {
    NodeAddress address = NodeAddress.of(fleet, order.name());
    WorkerNode worker = new WorkerNode(fleet, order, channel, address);
    try {
      worker.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("the start was interrupted", e);
    }
    // A death notice names the incarnation where that of a member has its UID.
    MemberAddress process =
        new MemberAddress(NodeAddress.bracketed(address.ip()), 0, worker.uplink.incarnation());
    channel.report(new ControlLine.Ready(worker.context.node().value(), process, 0, 0));
    return worker;
  }

  private void run() throws InterruptedException {
    uplink.start();
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("node-lease").factory())
            .scheduleWithFixedDelay(this::tick, 0, Uplink.TICK.toMillis(), TimeUnit.MILLISECONDS);
    // An expired certificate opens no link, but can be renewed.
    context.blocking().execute(this::renew);
    context.repeat(RENEWAL_EVERY, RENEWAL_EVERY, () -> context.blocking().execute(this::renew));
    context.onShutdown(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "close the worker", this::close);
    features.probe();
    while (!greeted.await(FIRST_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
      if (unreached && startOffline()) {
        return;
      }
    }
    features.start(uplink.incarnation());
    started = true;
  }

  private boolean startOffline() {
    Optional<StoredReleases> releases = offline.usable();
    if (releases.isEmpty() || uplink.incarnation() > 0 || !leaveTheFleet()) {
      return false;
    }
    try {
      releases.get().restore(context.registry());
    } catch (IllegalArgumentException e) {
      offline.forget();
      throw new WardenException("the offline residents can't start: " + e.getMessage(), e);
    }
    use(offline.orders().saved().settings());
    features.startOffline();
    started = true;
    return true;
  }

  private boolean leaveTheFleet() {
    if (!offline.orders().goOffline()) {
      return false;
    }
    LOG.warn("no member answers, so the worker goes offline, and runs only its offline residents");
    uplink.close();
    calls.goOffline();
    return true;
  }

  private void tick() {
    try {
      if (started) {
        watchTheLink();
        offline.saveSoon();
      }
      if (calls.isOffline()) {
        tickOffline();
        return;
      }
      uplink.tick();
      uplink
          .lease()
          .ifPresent(
              lease ->
                  leaseFile.write(
                      lease.contactNanos() + lease.length().toNanos(), lease.contactNanos()));
    } catch (RuntimeException e) {
      LOG.warn("the worker's lease was not renewed", e);
    }
  }

  private void watchTheLink() {
    WorkerLease lease = uplink.lease().orElse(null);
    if (lease == null || calls.isOffline()) {
      return;
    }
    Duration silence = Duration.ofNanos(System.nanoTime() - lease.contactNanos());
    if (lease.contactNanos() != lastContactNanos) {
      lastContactNanos = lease.contactNanos();
      offline.linked();
    }
    if (silence.plus(OFFLINE_MARGIN).compareTo(lease.length()) >= 0 && leaveTheFleet()) {
      features.goOffline(uplink.incarnation());
    }
  }

  /** The warden still ends the processes of a JVM that freezes. */
  private void tickOffline() {
    long now = System.nanoTime();
    leaseFile.write(now + OFFLINE_LEASE.toNanos(), now);
    if (started && probe.tick()) {
      LOG.info("the link is back, so the worker starts again");
      context.blocking().execute(this::stop);
    }
  }

  private void renew() {
    try {
      features.authority().renew();
    } catch (WardenException e) {
      LOG.warn("{}", e.getMessage());
    }
  }

  @Override
  public Frame.Hello hello(long incarnation, long session) {

    return new Frame.Hello(
        ProgramVersion.CURRENT.toString(),
        context.self().name(),
        warden,
        start,
        incarnation,
        session,
        context.settings().zone(),
        features.capacity(),
        InstantSource.system().millis());
  }

  @Override
  public void connected(boolean open) {
    if (open) {
      waits.connected();
      features.connected();
    } else {
      calls.sessionEnded();
    }
  }

  @Override
  public void received(Frame frame) {
    switch (frame) {
      case Frame.Reply reply -> calls.replied(reply);
      case Frame.Failed failed -> calls.failed(failed);
      case Frame.Settings settings -> {
        use(settings);
        offline.orders().use(settings);
        greeted.countDown();
      }
      default -> features.received(frame);
    }
  }

  private void use(Frame.Settings settings) {
    SortedMap<SettingId, String> stored = new TreeMap<>();
    settings.values().forEach(each -> stored.put(each.id(), each.value()));
    context.live().use(new SettingLog.Revision(settings.revision(), stored));
  }

  @Override
  public void waiting(String reason) {
    unreached = true;
    members.reload();
    waits.say(reason);
  }

  @Override
  public void contested(String reason) {
    unreached = false;
    waits.contested(reason);
  }

  @Override
  public void ended(Frame.Refused why) {
    if (Boolean.TRUE.equals(why.removed())) {
      // The programs end with the halt; waiting for them here would let queued ones start.
      for (SupervisedFolder program : SupervisedFolder.allIn(context.folders().attempts())) {
        program.withdraw();
        program.deleteSecrets();
      }
    }
    if (why.remedy() == Frame.Remedy.OPERATOR) {
      channel.report(new ControlLine.Refused(why.reason(), true));
    }
    try {
      if (why.remedy() == Frame.Remedy.OPERATOR && !offline.orders().isEmpty()) {
        offline.forget();
      }
    } finally {
      LeaseKeeper.halt(why.reason());
    }
  }

  @Override
  public void obey(ControlLine line) {
    if (line instanceof ControlLine.Stop) {
      stop();
    }
  }

  @Override
  public ControlLine.Prepared prepare(ControlLine.Step step) {
    return features.prepare(step);
  }

  @Override
  public void stop() {
    CoordinatedShutdown.get(context.system())
        .runAll(CoordinatedShutdown.clusterLeavingReason())
        .toCompletableFuture()
        .join();
  }

  private void close() {
    features.close();
    try {
      uplink.leave();
      probe.leave();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
