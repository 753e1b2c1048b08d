package io.mycelium.node.worker;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.machine.join.JoinClient;
import io.mycelium.machine.join.JoinToken;
import io.mycelium.machine.settings.UncopiedLogs;
import io.mycelium.node.agent.AgentAssembly;
import io.mycelium.node.api.http.CacheRoutes;
import io.mycelium.node.api.http.RelayRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.gateway.EnlistWiring;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.node.offline.StandingOrders;
import io.mycelium.node.problem.UnsavedState;
import io.mycelium.node.rotation.NodeAuthority;
import io.mycelium.node.wiring.NodeContext;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests that members relay to a worker.
 *
 * @param stop ends the process in order; its warden starts it again
 */
record RelayedRequests(
    NodeContext context,
    AgentAssembly agent,
    RelayedLogs logs,
    StandingOrders offline,
    NodeAuthority authority,
    Runnable stop) {
  private static final Logger LOG = LoggerFactory.getLogger(RelayedRequests.class);
  private static final int DONE = 200;
  private static final int FAILED = 409;

  /** Answers one request. Blocks. */
  void serve(RelayEndpoint.Request request, Consumer<RelayEndpoint.Answer> reply) {
    switch (request.route()) {
      case RelayedLogs.ROUTE -> reply.accept(logs.serve(request));
      case LocalErasure.ROUTE -> reply.accept(agent.erasure().serve(request));
      case UncopiedLogs.ROUTE -> {
        int count = new UncopiedLogs(context.folders()).finished().size();
        reply.accept(new RelayEndpoint.Answer(DONE, Integer.toString(count)));
      }
      case UnsavedState.ROUTE -> reply.accept(UnsavedState.serve(context.folders(), true));
      case NodeAuthority.ROUTE -> reply.accept(authority.serve(request));
      case EnlistWiring.ROUTE -> enlist(request, reply);
      default -> reply.accept(new RelayRoutes(routes()).serve(request));
    }
  }

  private List<Route> routes() {
    List<Route> routes =
        new ArrayList<>(CacheRoutes.over(agent.bundles().api(), agent.memoryApi()));
    routes.add(
        Route.of(
            SettingsApi.LIST_SETTINGS,
            request -> ListPage.of(context.live().list(request.query("key", "")))));
    return routes;
  }

  /** Joins the fleet as a member with the request's token, and then stops the process. */
  private void enlist(RelayEndpoint.Request request, Consumer<RelayEndpoint.Answer> reply) {
    if (!offline.isEmpty()) {
      reply.accept(
          new RelayEndpoint.Answer(
              FAILED, "it has offline residents, which a member would not keep running"));
      return;
    }
    try {
      JoinToken token = JoinToken.parse(request.query().getOrDefault("token", ""));
      new JoinClient(
              context.self().directory().root(),
              token,
              context.self().name(),
              InstantSource.system())
          .enlist(JoinClient.url(request.query().getOrDefault("url", "")));
    } catch (WardenException e) {
      LOG.warn(
          "the fleet wants this worker as a member, but it stays a worker: {}", e.getMessage());
      reply.accept(new RelayEndpoint.Answer(FAILED, String.valueOf(e.getMessage())));
      return;
    }
    LOG.info("the fleet lacks a sclerotium, so this worker starts again as a member");
    reply.accept(new RelayEndpoint.Answer(DONE, ""));
    stop.run();
  }
}
