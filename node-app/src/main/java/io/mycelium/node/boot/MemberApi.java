package io.mycelium.node.boot;

import io.mycelium.actors.agent.NodeAgent;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.machine.settings.LiveKeys;
import io.mycelium.node.agent.AgentAssembly;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.api.PolicyGate;
import io.mycelium.node.api.entity.Regions;
import io.mycelium.node.api.http.ComponentScope;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.NamedNodeRoutes;
import io.mycelium.node.api.http.PolicyRoutes;
import io.mycelium.node.api.http.RecordedRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.SealedHints;
import io.mycelium.node.api.http.StartGate;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.api.job.StepKeys;
import io.mycelium.node.api.live.KindPorts;
import io.mycelium.node.api.live.LiveFleet;
import io.mycelium.node.api.live.LiveFleetFile;
import io.mycelium.node.api.live.LiveJobs;
import io.mycelium.node.api.live.ResourceTypes;
import io.mycelium.node.api.live.StepPorts;
import io.mycelium.node.api.openapi.OpenApi;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.apply.FleetFileRoutes;
import io.mycelium.node.bundle.BundleWiring;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.dashboard.DashboardWiring;
import io.mycelium.node.dashboard.LoginRoutes;
import io.mycelium.node.dashboard.Logins;
import io.mycelium.node.dashboard.SharedViews;
import io.mycelium.node.erasure.ErasureWiring;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.gateway.KnownRoster;
import io.mycelium.node.join.RemovalWiring;
import io.mycelium.node.kubernetes.KubernetesWiring;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.metrics.NodeMetrics;
import io.mycelium.node.notify.NotifyWiring;
import io.mycelium.node.problem.ProblemBoard;
import io.mycelium.node.problem.UnsavedState;
import io.mycelium.node.proof.FleetSboms;
import io.mycelium.node.proof.ProofWiring;
import io.mycelium.node.proof.SharedTree;
import io.mycelium.node.rotation.KeyWiring;
import io.mycelium.node.rotation.NodeAuthority;
import io.mycelium.node.secret.ArgumentGuard;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.node.security.SecurityWiring;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.setting.SettingRoutes;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalUnavailableException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** The features of a member that exist for its HTTP API, and the list of their routes. */
final class MemberApi implements AutoCloseable {
  private final NodeContext context;
  private final NodeFeatures features;
  private final Optional<KnownRoster> roster;
  private final Supplier<Readiness> started;
  private final FleetSboms sboms;
  private final ProofWiring proof;
  private final DashboardWiring dashboard;
  private final HoldWatch hold;
  private final ProblemWiring checks;
  private final LiveFleet fleet;
  private final RemoteWiring remote;
  private final NotifyWiring notices;
  private final KeyWiring keys;

  /** Starts nothing yet; {@code started} tells whether the node has started and is not stopping. */
  MemberApi(
      NodeContext context,
      NodeFeatures features,
      Optional<KnownRoster> roster,
      ActorRef<NodeAgent.Command> agent,
      Supplier<Readiness> started) {
    BundleWiring bundles = features.agent.bundles();
    this.context = context;
    this.features = features;
    this.roster = roster;
    this.started = started;
    this.sboms = new FleetSboms(context, bundles.disk());
    this.proof =
        new ProofWiring(
            context, sboms, features.agent.files().folder(), features.agent.files().fleet());
    this.dashboard = new DashboardWiring(context, proof, features.agent.files().fleet());
    this.checks = new ProblemWiring(context, roster, features, proof);
    this.hold = features.hold;
    checks.board().add("the hold after a restore", ProblemBoard.FRESH, hold::findings);
    NodeMetrics node =
        new NodeMetrics(context.system(), context.spores(), context.workers(), context.registry());
    this.fleet =
        LiveFleet.of(
            context,
            new LiveFleet.Readings(
                dashboard.tasks(),
                features.logs,
                bundles.opinions(),
                bundles.swarms(),
                checks.board(),
                features.agent.releases()::witnesses,
                this::readiness,
                () -> features.metrics(node, proof)),
            new LiveFleet.Orders(
                agent,
                features.probe::hasJustWritten,
                features.pace,
                features.dataPlane.access(),
                features.security.policy(),
                features.agent.files().fleet(),
                features.kubernetes::evictOn,
                component -> features.ports.secrets().port(component).names()));
    this.remote = new RemoteWiring(context, features, started);
    FleetSecrets secrets = features.ports.secrets();
    this.notices = new NotifyWiring(context, secrets, checks.board(), features.writes);
    this.keys =
        new KeyWiring(
            context,
            () -> roster.map(KnownRoster::members).orElse(List.of()),
            secrets.replacement(notices.webhooks()::encrypted));
  }

  TaskBoard tasks() {
    return dashboard.tasks();
  }

  /** Starts the features that have routes, and listens; {@code ofMachine} answers at once. */
  HttpApi listen(
      HttpSettings listeners, List<Route> ofMachine, Regions regions, FleetSettingStore settings) {
    hold.refresh();
    context.repeatBlocking("reading the hold after a restore", HoldWatch.EVERY, hold::refresh);
    SecurityWiring security = features.security;
    AgentAssembly agent = features.agent;
    features.ports.start(fleet.commands(), security.pastTasks(fleet.queries()));
    proof.startSealing(new StepKeys(context.journal(), KeyRecords.of(context)));
    Tokens tokens = remote.tokens().gatedBy(hold::requireEnded);
    LoginRoutes login =
        new LoginRoutes(new Logins(InstantSource.system(), new SecureRandom()), tokens);
    List<Route> routes = new ArrayList<>(named(dashboard.start(login, remote::call)));
    routes.addAll(PolicyRoutes.over(security.policy()));
    routes.addAll(features.files.routes());
    routes.addAll(features.address.discovery());
    routes.addAll(kinds(regions, settings));
    routes.addAll(
        ErasureWiring.start(
            context,
            agent.erasure(),
            agent.files().fleet(),
            features.files,
            new ErasureWiring.Journals(proof.journal(), proof.log(), dashboard.files())));
    routes.addAll(
        named(
            new RemovalWiring(context, roster, fleet, settings, security)
                .start(remote::lastCopies, hold::isHeld)));
    routes.addAll(remote.logins());
    routes.addAll(keys.start(checks.board()));
    routes.addAll(relayed(settings));
    routes.add(security.componentRoute());
    List<Route> all =
        Stream.concat(ofMachine.stream(), StartGate.over(routes, started).stream()).toList();
    ArgumentGuard guard =
        new ArgumentGuard(
            features.ports.secrets(),
            context.live().reading(LiveKeys::publicArguments),
            tokens::hasName);
    return ApiWiring.start(
        listeners,
        context.self().keptPort(),
        tokens.with(login),
        OpenApi.serving(
            SealedHints.over(
                new ComponentScope(
                        fleet.queries()::describe, this::runsSteps, agent.files().fleet()::read)
                    .over(guard.over(RecordedRoutes.over(all, security::record))),
                () -> SealLog.sealedIndex(context.journal()) > 0)),
        security::refused);
  }

  /** Starts the kinds of resource that users add, the notices of their ends and the fleet file. */
  private List<Route> kinds(Regions regions, FleetSettingStore settings) {
    PolicyGate policy = features.security.policy();
    LiveJobs jobs =
        new LiveJobs(
            context, fleet, policy, features.agent.files().fleet(), started, notices.webhooks());
    KindPorts kinds =
        new KindPorts(
            context,
            fleet,
            policy,
            dashboard.tasks(),
            regions,
            features.open,
            jobs,
            features.address::whyTaken,
            hold::isHeld);
    StepPorts steps = new StepPorts(kinds);
    features.ports.serveSteps(steps::of);
    return Stream.of(
            named(ResourceTypes.start(kinds)),
            steps.routes(),
            notices.start(jobs.ends(), jobs::schedulesOf, started, hold::isHeld),
            FleetFileRoutes.over(
                new LiveFleetFile(kinds, settings, notices.webhooks(), proof.log())))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Starts the relay, and returns the general routes, some of which take another node as target.
   */
  private List<Route> relayed(FleetSettingStore settings) {
    FleetApi api =
        new FleetApi(
            fleet.queries(),
            fleet.commands(),
            fleet.feed(),
            features.agent.bundles().api(),
            features.agent.memoryApi(),
            fleet.roles(),
            proof.audit(),
            proof.proof(),
            features.ports.secrets());
    List<Route> routes =
        Stream.concat(
                SettingRoutes.over(settings, context.registry()).stream(),
                Routes.over(api).stream())
            .toList();
    return NamedNodeRoutes.over(
        remote.start(StartGate.over(routes, started), betweenNodes()),
        context.names(),
        new JournalCreationTimes(context.journal()));
  }

  /** The routes that only other members call; they are no part of the HTTP API. */
  private Map<String, Function<RelayEndpoint.Request, RelayEndpoint.Answer>> betweenNodes() {
    return Map.of(
        RelayedLogs.ROUTE,
        features.logs::serve,
        FleetSboms.ROUTE,
        sboms::serve,
        SharedTree.ROUTE,
        proof.tree()::serve,
        SharedViews.ROUTE,
        dashboard.shared()::serve,
        MemberChecks.ROUTE,
        _ -> checks.serve(),
        Presence.ROUTE,
        _ -> new RelayEndpoint.Answer(200, Long.toString(features.presence.uptime().toMillis())),
        UnsavedState.ROUTE,
        _ -> UnsavedState.serve(context.folders(), false),
        LocalErasure.ROUTE,
        features.agent.erasure()::serve,
        NodeAuthority.ROUTE,
        keys::serve,
        KubernetesWiring.EVICT,
        _ -> features.kubernetes.evict());
  }

  private boolean runsSteps(String component) {
    ReleaseLog log = context.registry().verified();
    return log.components().stream()
        .filter(each -> each.value().equals(component))
        .flatMap(each -> log.releases(each).stream())
        .anyMatch(release -> release.traits().runsSteps());
  }

  private List<Route> named(List<Route> routes) {
    return NamedNodeRoutes.over(routes, context.names(), (_, _) -> Map.of());
  }

  /** A node is ready only while it can write the journal and its directory. */
  private Readiness readiness() {
    Readiness own = started.get();
    if (!own.ready()) {
      return own;
    }
    try {
      features.writes.check();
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

  /** Learns of revoked tokens, and starts the checkpoints and the checks for problems. Blocks. */
  void start() {
    remote.refreshTokens();
    proof.start();
    checks.start();
  }

  @Override
  public void close() {
    proof.close();
  }
}
