package io.mycelium.node.boot;

import io.mycelium.actors.agent.view.SporeFleetViews;
import io.mycelium.actors.service.MemberReport;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.service.ServiceRouting;
import io.mycelium.actors.service.ServiceRouting.Table;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.node.address.AddressSettings;
import io.mycelium.node.address.Members;
import io.mycelium.node.address.PrometheusTargets;
import io.mycelium.node.address.ServicePorts;
import io.mycelium.node.api.Metric;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.link.Purposes;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** Wires the ports of services to the data plane and to the services' entities. */
final class AddressWiring implements AutoCloseable {
  private final NodeContext context;
  private final ServicePorts ports;
  private final PrometheusTargets targets;
  private final CompletableFuture<ActorRef<ServiceRouting>> routing = new CompletableFuture<>();

  private record ClusterMembers(
      NodeId self,
      Supplier<SporeFleetViews.Reach> reach,
      WorkerBoard workers,
      ContextWiring channels)
      implements Members {
    @Override
    public boolean has(NodeId node) {
      return reach.get().members().contains(node)
          || workers
              .find(node)
              .filter(worker -> worker.presence() != WorkerBoard.Presence.GONE)
              .isPresent();
    }

    @Override
    public boolean isReachable(NodeId node) {
      return reach.get().reachable().contains(node) || workers.connected(node).isPresent();
    }

    @Override
    public Link connect(NodeId node) throws IOException {
      return channels.connect(node, Purposes.REPLICAS);
    }
  }

  /** {@code portOf} is the port that this node gave to the running attempt of a task. */
  AddressWiring(
      NodeContext context,
      NodeSetup setup,
      ContextWiring channels,
      Function<TaskId, OptionalInt> portOf) {
    this.context = context;
    this.ports =
        new ServicePorts(
            AddressSettings.of(
                ApiWiring.settings(setup),
                setup.keptPort().file().resolveSibling(""),
                Runtime.getRuntime().maxMemory()),
            new ClusterMembers(context.node(), context.reach(), context.workers(), channels),
            portOf,
            this::report);
    this.targets =
        new PrometheusTargets(
            ports::tables,
            node ->
                setup.address().isAdvertised()
                    ? channels.facts(node).map(CardFacts::host)
                    : Optional.of("127.0.0.1"),
            setup.names());
    channels.serveReplicas(ports::accept);
  }

  /** Asks for the tables of services; the shard regions must have started. */
  void start() {
    routing.complete(context.spawn("service-routing", Behaviors.receiveMessage(this::receive)));
    context.system().receptionist().tell(Receptionist.register(ServiceRouting.KEY, routing.join()));
    context.repeat(ServicePorts.REFRESH_EVERY, ServicePorts.REFRESH_EVERY, ports::refresh);
    // Open requests to other nodes can finish only while this one is still a member.
    CoordinatedShutdown.get(context.system())
        .addTask(
            CoordinatedShutdown.PhaseServiceUnbind(),
            "close the ports of services",
            () ->
                CompletableFuture.runAsync(ports::close, Thread::startVirtualThread)
                    .thenApply(_ -> Done.getInstance()));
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
  Optional<String> whyTaken(int port) {
    return ports.whyTaken(port);
  }

  /** The route for the HTTP service discovery of Prometheus. */
  Route discovery() {
    return targets.route();
  }

  List<Metric> metrics() {
    return ports.metrics();
  }

  @Override
  public void close() {
    ports.close();
  }
}
