package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.event.Entities;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.node.Capacity;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.release.ObservationSigner;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.spore.HoldingsFilter;
import io.mycelium.actors.spore.LogHead;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.actors.LiveFleet;
import io.mycelium.node.api.http.ComponentScope;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.NamedNodeRoutes;
import io.mycelium.node.api.http.PolicyRoutes;
import io.mycelium.node.api.http.RecordedRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.StartGate;
import io.mycelium.node.api.openapi.OpenApi;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.setting.SettingRoutes;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.plugin.SystemStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;

/** A node that has joined the cluster: starts its features, entities and API, and becomes ready. */
final class LiveNode implements AutoCloseable {
  private final NodeContext context;
  private final JournalReader journal;
  private final NodeFeatures features;
  private final ProofWiring proof;
  private final NotifyWiring notify;
  private final HttpApi http;
  private volatile Readiness readiness = new Readiness(false, "this node is starting");

  private LiveNode(NodeSetup setup, Consumer<String> ended, Consumer<String> superseded) {
    NodeIdentity identity = setup.identity();
    NodeSettings settings = NodeSettings.from(setup.system().settings().config());
    SettingWiring live = new SettingWiring(setup, settings.startLimit());
    this.context =
        new NodeContext(
            setup.system(),
            new NodeId(identity.nodeId()),
            settings,
            live.live(),
            setup.folders(),
            new SporeBoard(setup.expulsion().revoked()::has),
            new ComponentRegistry(ReleaseLog.rootedIn(setup.root())),
            Executors.newVirtualThreadPerTaskExecutor(),
            NodeContext.Fleet.ofMember(setup.system(), setup.workers().board()));
    this.journal = SystemStore.of(setup.system()).reader();
    CardSigner signer = CardSigner.of(identity.certificate().getPublicKey(), identity.key());
    this.features = new NodeFeatures(context, setup, signer);
    ObservationSigner observations =
        AgentWiring.observations(context, setup.identity(), setup.tls(), signer);
    GatewayWiring gateway = new GatewayWiring(context, setup, features);
    EntityWiring entities =
        new EntityWiring(context, journal, features.taskObserver(), gateway::present);
    CapabilityWiring.start(
        context, features::confinement, features.ports().kubernetes().runtime()::capability);
    FleetEntities regions =
        entities.start(
            features.agent(), identity, setup.root(), observations, features.files().store());
    ActorRef<NodeAgent.Command> agent = features.start(facts(setup), observations);
    RoleWiring.start(context, signer, setup.names(), features::memory);
    FleetSboms sboms = new FleetSboms(context, setup.source(), features.disk());
    this.proof = new ProofWiring(context, setup, journal, sboms);
    LiveFleet.Parts parts = features.api(journal, setup, this::readiness, proof);
    ProblemWiring checks = new ProblemWiring(context, setup, parts, features, proof);
    FleetApi api =
        LiveFleet.api(
            parts,
            agent,
            new LiveFleet.Ports(
                proof.audit(), proof.proof(), features.ports().secrets(), checks.board()));
    VersionGate gate = new VersionGate(() -> api.queries().list(ResourceKind.NODES), setup.names());
    features.files().admitBy(gate);
    FleetSettingStore stored = live.start(context, features.ports(), parts, gate);
    this.notify = new NotifyWiring(context, setup, features.ports(), gate, checks.board());
    SecurityWiring security = features.security();
    features.ports().start(api.commands(), security.pastTasks(api.queries()));
    RemoteWiring remote = new RemoteWiring(context, setup, parts, features, gate, this::started);
    DashboardWiring dashboard = new DashboardWiring(context, remote);
    List<Route> routes =
        new ArrayList<>(named(dashboard.start(journal, proof, parts.tasks()), setup));
    routes.addAll(workRoutes(parts, api, regions, stored));
    ErasureWiring erasure = new ErasureWiring(context, features, proof.journal());
    routes.add(erasure.route());
    RemovalWiring removals = new RemovalWiring(context, setup, api, stored, security);
    routes.addAll(named(removals.start(parts, remote), setup));
    routes.addAll(remote.logins());
    routes.addAll(
        NamedNodeRoutes.over(
            remote.start(
                StartGate.over(
                    Stream.concat(SettingRoutes.over(stored).stream(), Routes.over(api).stream())
                        .toList(),
                    this::started),
                Map.of(
                    RelayedLogs.ROUTE,
                    features.logs().sources()::serve,
                    FleetSboms.ROUTE,
                    sboms::serve,
                    MemberChecks.ROUTE,
                    _ -> checks.serve(),
                    LocalErasure.ROUTE,
                    erasure::serve,
                    KubernetesWiring.EVICT,
                    _ -> features.ports().kubernetes().evict())),
            setup.names(),
            new JournalCreationTimes(journal)));
    routes.add(security.loadingEngine(features.ports().componentRoute()));
    List<Route> all =
        Stream.concat(
                setup.machineRoutes().stream(), StartGate.over(routes, this::started).stream())
            .toList();

    this.http =
        ApiWiring.start(
            ApiWiring.settings(setup),
            setup.keptPort(),
            dashboard.tokens(),
            OpenApi.serving(
                new ComponentScope(api.queries()::describe)
                    .over(RecordedRoutes.over(all, security::record))),
            security::refused);
    long incarnation = join(agent, observations);
    OrderlyStop.install(context, incarnation, agent);
    entities.startWakers();
    context.spawn(
        "standing",
        NodeStanding.create(
            context.node(), incarnation, context.entities(), agent, ended, superseded));
    awaitView(context.settings().startLimit());
    remote.refreshTokens();
    proof.start();
    checks.start();
    features.ports().kubernetes().start();
    gateway.start(gate);
    security.recordSettings(setup.keptPort().node());
    readiness = new Readiness(true, "incarnation " + incarnation);
  }

  /**
   * Starts all parts and returns when the fleet knows this start of the node.
   *
   * @param ended hears, later, why this process must end
   * @param superseded hears it instead if the reason is a newer start of the node
   */
  static LiveNode start(NodeSetup setup, Consumer<String> ended, Consumer<String> superseded) {
    return new LiveNode(setup, ended, superseded);
  }

  /** The routes of the policy, files, services, jobs, webhooks and the fleet file. */
  private List<Route> workRoutes(
      LiveFleet.Parts parts, FleetApi api, FleetEntities regions, FleetSettingStore stored) {
    List<Route> routes = new ArrayList<>(PolicyRoutes.over(features.security().policy()));
    routes.addAll(features.files().routes());
    routes.add(features.address().discovery());
    routes.addAll(
        KindWiring.start(
            context,
            parts,
            api,
            regions,
            new KindWiring.Ports(
                stored,
                notify,
                features.files().store(),
                features.address()::whyTaken,
                this::started)));
    return routes;
  }

  private static List<Route> named(List<Route> routes, NodeSetup setup) {
    return NamedNodeRoutes.over(routes, setup.names(), (_, _) -> Map.of());
  }

  private CardFacts facts(NodeSetup setup) {
    return new CardFacts(
        setup.identity().fleet(),
        NodeKind.RHIZOMORPH,
        context.settings().zone(),
        setup.address().ip(),
        features.dataPort(),
        "",
        CardCapacity.NONE,
        HoldingsFilter.of(List.of()),
        false,
        new LogHead(0, ReleaseLog.rootedIn(setup.root()).head().root()));
  }

  /** Records this start with the node's entity and the fleet; returns the new incarnation. */
  private long join(ActorRef<NodeAgent.Command> agent, ObservationSigner observations) {
    NodeSettings settings = context.settings();
    NodeStart start =
        new NodeStart(
            context.system(),
            context.entities(),
            context.node(),
            settings.startLimit(),
            System::nanoTime);
    Runtime jvm = Runtime.getRuntime();
    Capacity capacity =
        new Capacity(
            jvm.availableProcessors(),
            Math.min(jvm.maxMemory(), features.memory().limits().hardBytes()),
            settings.cache().maxBytes());
    NodeReply.Started started =
        start.incarnation(VersionGate.startName(UUID.randomUUID()), settings.zone(), capacity);
    observations.begin(started.incarnation());
    FleetReply.Joined joined = start.join(started);
    String address = http.address().toString();
    agent.tell(
        new NodeAgent.Command.Describe(
            facts -> facts.withHttp(address).withStanding(joined.kind(), started.drained())));
    agent.tell(new NodeAgent.Command.Incarnated(started.incarnation()));
    return started.incarnation();
  }

  /**
   * Placement sees nodes by their cards and releases by the log, so a node that has both is ready.
   */
  private void awaitView(Duration limit) {
    CountDownLatch seen = new CountDownLatch(1);
    try (SporeBoard.Listening _ =
        context
            .spores()
            .listen(
                () -> {
                  if (isOnBoard()) {
                    seen.countDown();
                  }
                })) {
      if (!isOnBoard() && !seen.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new WardenException(
            "node %s did not receive its own card by gossip within %s"
                .formatted(context.node().shortForm(), limit));
      }
      if (!features.releases().await(limit)) {
        throw new WardenException(
            "node %s could not read the release log within %s. %s"
                .formatted(context.node().shortForm(), limit, context.registry().waitsFor()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WardenException("the start was interrupted", e);
    }
  }

  /** Whether the node has finished its start, and has not begun to leave the cluster. */
  private Readiness started() {
    return CoordinatedShutdown.get(context.system()).getShutdownReason().isPresent()
        ? new Readiness(false, "this node is stopping")
        : readiness;
  }

  /** A node is ready only while it can write the journal and its directory. */
  private Readiness readiness() {
    Readiness own = started();
    if (!own.ready()) {
      return own;
    }
    try {
      journal.check();
      Optional<String> unwritable = features.directoryProblem();
      if (unwritable.isPresent()) {
        return new Readiness(false, unwritable.get());
      }
      String waits = context.registry().waitsFor();
      return waits.isEmpty()
          ? own
          : new Readiness(true, own.reason() + "; new releases wait, " + waits);
    } catch (JournalUnavailableException e) {
      return new Readiness(false, String.valueOf(e.getMessage()));
    }
  }

  private boolean isOnBoard() {
    return context.spores().current().cards().containsKey(context.node());
  }

  /** The entities of the fleet. */
  Entities entities() {
    return context.entities();
  }

  /** The port of the data plane. */
  int dataPort() {
    return features.dataPort();
  }

  /** The port of the API. */
  int httpPort() {
    return http.port();
  }

  @Override
  public void close() {
    http.close();
    features.close();
    proof.close();
  }
}
