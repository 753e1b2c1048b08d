package io.mycelium.node.wiring;

import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.worker.GatewayMessage;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.node.log.RelayedLogs;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs an API request on another member, or on a worker. */
public record NodeRelay(ActorSystem<?> system, ClusterReach cluster, WorkerBoard workers)
    implements RelayedLogs.Relay {
  /** The relay of a member. */
  public static NodeRelay of(NodeContext context) {
    return new NodeRelay(context.system(), context.cluster(), context.workers());
  }

  @Override
  public Set<NodeId> reachable() {
    return Stream.concat(
            cluster.get().reachable().stream(), workers.connectedCards().map(NodeCard::node))
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<RelayEndpoint.Answer> call(NodeId node, RelayEndpoint.Request request) {
    Optional<WorkerBoard.Worker> worker = workers.connected(node);
    return worker.isPresent()
        ? RelayEndpoint.ask(
            system, worker.get().gateway(), call -> new GatewayMessage.Relay(node, call), request)
        : RelayEndpoint.call(
            system, endpoint -> cluster.home(endpoint).equals(Optional.of(node)), request);
  }

  /** Calls a route between nodes, which is no part of the HTTP API and has no principal. */
  public Optional<RelayEndpoint.Answer> call(NodeId node, String route, Map<String, String> query) {
    return call(node, new RelayEndpoint.Request(route, Map.of(), query, "", ""));
  }
}
