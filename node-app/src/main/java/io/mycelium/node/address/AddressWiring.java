package io.mycelium.node.address;

import io.mycelium.actors.service.MemberReport;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceRouting;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.audit.retention.Retained;
import io.mycelium.fleet.routes.DiscoveryApi;
import io.mycelium.node.api.Metric;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.context.MemberChannels;
import io.mycelium.node.link.Purposes;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalReader;
import io.mycelium.runtime.health.AttemptPorts;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** Wires the ports of services to the data plane and to the services' entities. */
public final class AddressWiring implements AutoCloseable {
  /** Two questions in a row fit into the five seconds that Traefik waits. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private final NodeContext context;
  private final ServicePorts ports;
  private final PrometheusTargets targets;
  private final CompletableFuture<ActorRef<ServiceRouting>> routing = new CompletableFuture<>();

  private record ClusterMembers(NodeContext context, MemberChannels channels) implements Members {
    @Override
    public NodeId self() {
      return context.node();
    }

    @Override
    public boolean has(NodeId node) {
      return context.reach().get().members().contains(node)
          || context
              .workers()
              .find(node)
              .filter(worker -> worker.presence() != WorkerBoard.Presence.GONE)
              .isPresent();
    }

    @Override
    public boolean isReachable(NodeId node) {
      return context.reach().get().reachable().contains(node)
          || context.workers().connected(node).isPresent();
    }

    @Override
    public Link connect(NodeId node) throws IOException {
      return channels.connect(node, Purposes.REPLICAS);
    }
  }

  /** Listens on the addresses of the API, once a service has a port. */
  public AddressWiring(NodeContext context, HttpSettings api, MemberChannels channels) {
    this.context = context;
    this.ports =
        new ServicePorts(
            AddressSettings.of(
                api,
                context.self().keptPort().file().resolveSibling(""),
                Runtime.getRuntime().maxMemory()),
            new ClusterMembers(context, channels),
            AttemptPorts::of,
            this::report);
    this.targets =
        new PrometheusTargets(
            ports::tables,
            node ->
                context.self().address().isAdvertised()
                    ? context.facts(node).map(CardFacts::host)
                    : Optional.of("127.0.0.1"),
            context.names());
    channels.serveReplicas(ports::accept);
  }

  /** Asks for the tables of services; the shard regions must have started. */
  public void start() {
    routing.complete(context.spawn("service-routing", Behaviors.receiveMessage(this::receive)));
    context.system().receptionist().tell(Receptionist.register(ServiceRouting.KEY, routing.join()));
    context.repeat(ServicePorts.REFRESH_EVERY, ServicePorts.REFRESH_EVERY, ports::refresh);
    // Open requests to other nodes can finish only while this one is still a member.
    context.onShutdown(
        CoordinatedShutdown.PhaseServiceUnbind(), "close the ports of services", ports::close);
  }

  private Behavior<ServiceRouting> receive(ServiceRouting message) {
    switch (message) {
      case Table table -> ports.use(table);
    }
    return Behaviors.same();
  }

  private void report(String service, MemberReport report) {
    context
        .entities()
        .tell(ServiceCommand.KEY, service, new ServiceCommand.Report(report, routing.join()));
  }

  /** Why this member could not listen on a port, with a remedy. Ports of services count as free. */
  public Optional<String> whyTaken(int port) {
    return ports.whyTaken(port);
  }

  /** The routes that Prometheus and Traefik poll. */
  public List<Route> discovery() {
    ProxyRoutes routes =
        new ProxyRoutes(
            new ProxyRoutes.Ports(
                ports::tables,
                ports::address,
                this::services,
                name ->
                    context
                        .entities()
                        .ask(
                            ServiceCommand.KEY, name, ServiceCommand.Describe::new, ANSWER_LIMIT)));
    return List.of(
        targets.route(),
        Route.of(DiscoveryApi.GET_TRAEFIK_ROUTES, _ -> TraefikFormat.of(routes.backends())));
  }

  private List<String> services() {
    String prefix = Retained.prefixOf(ServiceCommand.KEY);
    return context.journal().openIds(prefix, prefix, JournalReader.MAX_LIMIT).stream()
        .map(Retained::nameOf)
        .toList();
  }

  /** The metrics of the ports. */
  public List<Metric> metrics() {
    return ports.metrics();
  }

  @Override
  public void close() {
    ports.close();
  }
}
