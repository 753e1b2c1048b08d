package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.node.NodeReply;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.spore.SporeBoard;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.node.agent.AgentAssembly;
import io.mycelium.node.agent.OrderlyStop;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.actors.LiveDrains;
import io.mycelium.node.api.actors.LiveFleet;
import io.mycelium.node.api.actors.PolicyFacts;
import io.mycelium.node.api.actors.TaskBoard;
import io.mycelium.node.api.http.ComponentScope;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.NamedNodeRoutes;
import io.mycelium.node.api.http.PolicyRoutes;
import io.mycelium.node.api.http.RecordedRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.StartGate;
import io.mycelium.node.api.openapi.OpenApi;
import io.mycelium.node.dashboard.DashboardWiring;
import io.mycelium.node.dashboard.LoginRoutes;
import io.mycelium.node.dashboard.Logins;
import io.mycelium.node.erasure.ErasureWiring;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.join.JoinRoutes;
import io.mycelium.node.join.RemovalWiring;
import io.mycelium.node.kubernetes.KubernetesWiring;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.metrics.NodeMetrics;
import io.mycelium.node.notify.NotifyWiring;
import io.mycelium.node.proof.FleetSboms;
import io.mycelium.node.proof.ProofWiring;
import io.mycelium.node.security.SecurityWiring;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.setting.SettingRoutes;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalUnavailableException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** A node that has joined the cluster: starts its features, entities and API, and becomes ready. */
final class LiveNode implements AutoCloseable {
  private final NodeContext context;

  private final NodeFeatures features;
  private final ProofWiring proof;
  private final ProblemWiring checks;
  private final HttpApi http;
  private volatile Readiness readiness = new Readiness(false, "this node is starting");

  /**
   * Starts all parts and returns when the fleet knows this start of the node.
   *
   * @param machine present if the node has an advertised address
   * @param ended hears, later, why this process must end
   * @param superseded hears it instead if the reason is a newer start of the node
   */
  LiveNode(
      NodeContext context,
      int httpPort,
      Optional<MachineWiring> machine,
      Consumer<String> ended,
      Consumer<String> superseded) {
    this.context = context;
    SettingWiring live = new SettingWiring(context);
    HttpSettings listeners = ApiWiring.settings(context, httpPort);
    Optional<KnownRoster> roster = machine.map(MachineWiring::roster);
    this.features = new NodeFeatures(context, listeners, roster);
    EntityWiring entities =
        new EntityWiring(
            context, features.taskMetrics.and(features.pace), features.gateway::present);
    FleetEntities regions =
        entities.start(features.agent.observations(), features.agent.files().fleet());
    ActorRef<NodeAgent.Command> agent = features.start();

    FleetSboms sboms = new FleetSboms(context, features.agent.bundles().disk());
    this.proof = new ProofWiring(context, sboms);
    DashboardWiring dashboard = new DashboardWiring(context, proof);
    LiveFleet.Parts parts = parts(dashboard.tasks());
    this.checks = new ProblemWiring(context, roster, parts, features, proof);
    FleetApi api =
        LiveFleet.api(
            parts,
            agent,
            new LiveFleet.Ports(
                proof.audit(), proof.proof(), features.ports.secrets(), checks.board()));
    VersionGate gate =
        new VersionGate(() -> api.queries().list(ResourceKind.NODES), context.names());
    SecurityWiring security = features.security;
    features.files.admitBy(gate);
    entities.admitBy(gate);
    FleetSettingStore stored = live.start(parts, gate);
    NotifyWiring notify = new NotifyWiring(context, features.ports.secrets(), gate, checks.board());
    features.ports.start(api.commands(), security.pastTasks(api.queries()));
    RemoteWiring remote = new RemoteWiring(context, parts, features, gate, this::started);
    LoginRoutes login =
        new LoginRoutes(new Logins(InstantSource.system(), new SecureRandom()), remote.tokens());
    RemovalWiring removals = new RemovalWiring(context, roster, api, stored, security);

    // The first route that matches a request answers it.
    List<Route> routes = new ArrayList<>(named(dashboard.start(login, remote::call)));
    routes.addAll(PolicyRoutes.over(security.policy()));
    routes.addAll(features.files.routes());
    routes.add(features.address.discovery());
    routes.addAll(
        KindWiring.start(
            context,
            parts,
            api,
            regions,
            new KindWiring.Ports(
                stored,
                notify,
                features.agent.files().fleet(),
                features.address::whyTaken,
                this::started)));
    routes.add(
        ErasureWiring.start(
            context,
            features.agent.erasure(),
            features.agent.files().fleet().peers(),
            features.files,
            proof.journal()));
    routes.addAll(named(removals.start(LiveDrains.of(parts, api), remote::lastCopies)));
    routes.addAll(remote.logins());
    List<Route> relayed =
        Stream.concat(SettingRoutes.over(stored).stream(), Routes.over(api).stream()).toList();
    routes.addAll(
        NamedNodeRoutes.over(
            remote.start(StartGate.over(relayed, this::started), betweenNodes(sboms)),
            context.names(),
            new JournalCreationTimes(context.journal())));
    routes.add(security.componentRoute());
    List<Route> all =
        new ArrayList<>(machine.map(MachineWiring::routes).orElseGet(JoinRoutes::refusing));
    all.addAll(StartGate.over(routes, this::started));
    this.http =
        ApiWiring.start(
            listeners,
            context.self().keptPort(),
            remote.tokens().with(login),
            OpenApi.serving(
                new ComponentScope(api.queries()::describe)
                    .over(RecordedRoutes.over(all, security::record))),
            security::refused);

    long incarnation = join(agent);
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
    features.kubernetes.start();
    features.gateway.start(gate);
    security.recordSettings();
    readiness = new Readiness(true, "incarnation " + incarnation);
  }

  private LiveFleet.Parts parts(TaskBoard tasks) {
    NodeMetrics node =
        new NodeMetrics(context.system(), context.spores(), context.workers(), context.registry());
    AgentAssembly agent = features.agent;
    return new LiveFleet.Parts(
        context.system(),
        context.entities(),
        context.journal(),
        features.probe::hasJustWritten,
        features.pace,
        tasks,
        context.spores(),
        context.workers(),
        agent.bundles().opinions(),
        context.registry(),
        features.dataPlane.access(),
        this::readiness,
        () -> features.metrics(node, proof),
        agent.bundles().swarms(),
        agent.releases()::witnesses,
        context.self().expulsion()::obeyOfOthers,
        context.names(),
        context.agent()::settings,
        agent.bundles().api(),
        agent.memoryApi(),
        features.security.policy(),
        PolicyFacts.of(context),
        features.logs,
        agent.files().fleet(),
        context.live().reading(LiveKeys::erasesTasks)::get,
        features.kubernetes::evictOn,
        System::nanoTime);
  }

  /** The routes that only other members call; they are no part of the HTTP API. */
  private Map<String, Function<RelayEndpoint.Request, RelayEndpoint.Answer>> betweenNodes(
      FleetSboms sboms) {
    return Map.of(
        RelayedLogs.ROUTE,
        features.logs::serve,
        FleetSboms.ROUTE,
        sboms::serve,
        MemberChecks.ROUTE,
        _ -> checks.serve(),
        LocalErasure.ROUTE,
        features.agent.erasure()::serve,
        KubernetesWiring.EVICT,
        _ -> features.kubernetes.evict());
  }

  private List<Route> named(List<Route> routes) {
    return NamedNodeRoutes.over(routes, context.names(), (_, _) -> Map.of());
  }

  /** Records this start with the node's entity and the fleet; returns the new incarnation. */
  private long join(ActorRef<NodeAgent.Command> agent) {
    NodeStart start = new NodeStart(context);
    NodeReply.Started started = start.incarnation(features.agent.capacity());
    features.agent.observations().begin(started.incarnation());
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
      if (!features.agent.releases().await(limit)) {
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
    return context.isStopping() ? new Readiness(false, "this node is stopping") : readiness;
  }

  /** A node is ready only while it can write the journal and its directory. */
  private Readiness readiness() {
    Readiness own = started();
    if (!own.ready()) {
      return own;
    }
    try {
      context.journal().check();
      Optional<String> unwritable = features.agent.directoryProblem();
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

  /** The port of the data plane. */
  int dataPort() {
    return features.dataPlane.port();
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
