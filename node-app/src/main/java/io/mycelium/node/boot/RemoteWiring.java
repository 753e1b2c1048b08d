package io.mycelium.node.boot;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.routes.SecurityApi.IdentityFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.machine.settings.OidcSettings;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.node.api.RemoteApi;
import io.mycelium.node.api.bundle.BundleOrders;
import io.mycelium.node.api.bundle.LastCopies;
import io.mycelium.node.api.http.RelayRoutes;
import io.mycelium.node.api.http.RemoteRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.StartGate;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.api.token.TokenOrders;
import io.mycelium.node.oidc.OidcRoutes;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Wires the tokens, uploads and relay for clients without a fleet directory. */
final class RemoteWiring {
  private static final Duration START_WAIT = Duration.ofSeconds(15);

  /** Also the longest time for which another machine accepts a revoked token. */
  private static final Duration TOKENS_EVERY = Duration.ofSeconds(2);

  private final NodeContext context;
  private final Tokens ofMachine;
  private final TokenOrders tokens;
  private final RemoteApi api;
  private final Supplier<Readiness> started;

  RemoteWiring(NodeContext context, NodeFeatures features, Supplier<Readiness> started) {

    this.started = started;
    this.context = context;
    LocalNode self = context.self();
    this.ofMachine = ofMachine(self.directory(), self.name());
    FleetDirectory directory = self.directory();
    this.tokens =
        new TokenOrders(
            context.entities(),
            context.journal(),
            new FleetTokens(directory.root()),
            new SecureRandom());

    this.api =
        new RemoteApi(
            () -> identity(self),
            tokens,
            new BundleOrders(context, features.agent.bundles().disk(), features.dataPlane.access()),
            new LastCopies(
                    () -> FleetMember.readCopy(context.folders().root()),
                    () -> context.reach().get().reachable(),
                    context.registry()::verified,
                    context.peers()::inventoryOf,
                    node ->
                        context.workers().find(node).isPresent()
                            ? 0
                            : features.files.lastCopies(node))
                ::of);
  }

  private static Resource identity(LocalNode self) {
    return Resource.of(
        self.identity().fleet(),
        new IdentityFacts(
            self.rootKey().id().hex(),
            self.rootKey().encoded(),
            AuthorityPin.digestOf(self.tls().authorities().current())));
  }

  /** This machine's tokens. An unknown one may have been created on another machine just now. */
  Tokens tokens() {
    return ofMachine
        .without(
            token ->
                tokens.isRevoked(token)
                    || token.principal().hasExpired(InstantSource.system().instant()))
        .refreshedBy(
            () -> {
              tokens.refresh();
              // While the node starts, its copy may stay behind, and a 401 would be final.
              StartGate.require(started.get());
            });
  }

  /** The data that only this node has. Blocks. */
  Resource lastCopies(NodeId node) {
    return api.lastCopies().apply(node);
  }

  /** Learns of the revocations from the time when this machine was off. Blocks. */
  void refreshTokens() {
    tokens.refresh();
  }

  /** The routes by which people log in. */
  List<Route> logins() {
    return OidcRoutes.over(
        OidcSettings.from(context.config(), context.self().directory().root()),
        tokens::logIn,
        InstantSource.system());
  }

  /**
   * Starts the relay, also for these routes between nodes, and the refreshing of tokens; returns
   * all routes.
   */
  List<Route> start(
      List<Route> routes,
      Map<String, Function<RelayEndpoint.Request, RelayEndpoint.Answer>> internal) {
    RelayRoutes relay = new RelayRoutes(routes);
    Function<RelayEndpoint.Request, RelayEndpoint.Answer> onceStarted =
        request -> {
          // The fleet lists this node as up shortly before it is ready.
          var _ =
              Deadline.after(START_WAIT).await(() -> started.get().ready() || context.isStopping());
          return relay.serve(request);
        };
    context.spawn(
        "api-relay",
        RelayEndpoint.create(
            request -> internal.getOrDefault(request.route(), onceStarted).apply(request),
            context.blocking()));
    context.repeat(Duration.ZERO, TOKENS_EVERY, () -> Thread.startVirtualThread(tokens::refresh));
    return RemoteRoutes.before(api, relay.through(this::call));
  }

  /** Runs a request on a node, which may be this one. */
  RelayEndpoint.Answer call(String target, RelayEndpoint.Request request) {
    NodeId node = new NodeId(context.names().get().id(target));
    NodeRelay relay = NodeRelay.of(context);
    if (!relay.reachable().contains(node)) {
      throw new ApiException(
          ApiError.UNAVAILABLE,
          "node %s is not a reachable member or worker; see 'mycelium get nodes'"
              .formatted(target));
    }
    return relay
        .call(node, request)
        .orElseThrow(
            () ->
                new ApiException(
                    ApiError.UNAVAILABLE,
                    "node %s did not answer; it may be starting or frozen".formatted(target)));
  }

  private static Tokens ofMachine(FleetDirectory fleet, String name) {
    Supplier<Optional<WardenState>> warden =
        WardenState.cached(fleet.root(), InstantSource.system());
    return new Tokens(fleet.tokens().cached(InstantSource.system()))
        .withMachine(
            () ->
                warden
                    .get()
                    .map(
                        state ->
                            new ApiToken(
                                new Principal("machine:" + name, Role.ADMIN),
                                ApiToken.hash(state.machineToken()))));
  }
}
