package io.mycelium.node.wiring;

import io.mycelium.actors.agent.peer.PeerEndpoints;
import io.mycelium.actors.agent.view.ClusterReach;
import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.spore.NodeCard;
import io.mycelium.actors.worker.GatewayMessage;
import io.mycelium.actors.worker.WorkerBoard;
import io.mycelium.api.NodeId;
import io.mycelium.node.log.RelayedLogs;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Runs an API request on another member, or on a worker. */
public record NodeRelay(
    ActorSystem<?> system, ClusterReach cluster, WorkerBoard workers, PeerEndpoints peers)
    implements RelayedLogs.Relay {
  /** The relay of a member. */
  public static NodeRelay of(NodeContext context) {
    return new NodeRelay(context.system(), context.cluster(), context.workers(), context.peers());
  }

  @Override
  public Set<NodeId> reachable() {
    return Stream.concat(
            cluster.get().reachable().stream(), workers.connectedCards().map(NodeCard::node))
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<RelayEndpoint.Answer> call(
      NodeId node, RelayEndpoint.Request request, Duration limit) {
    Optional<WorkerBoard.Worker> worker = workers.connected(node);
    CompletionStage<RelayEndpoint.Answer> answer =
        worker.isPresent()
            ? AskPattern.ask(
                worker.get().gateway(),
                replyTo -> new GatewayMessage.Relay(node, new RelayEndpoint.Call(request, replyTo)),
                limit,
                system.scheduler())
            : peers.ask(
                RelayEndpoint.KEY,
                node,
                replyTo -> new RelayEndpoint.Call(request, replyTo),
                limit);
    return answer.handle((value, _) -> Optional.ofNullable(value)).toCompletableFuture().join();
  }

  /** Calls a route between nodes, which is no part of the HTTP API and has no principal. */
  public Optional<RelayEndpoint.Answer> call(NodeId node, String route, Map<String, String> query) {
    return call(node, new RelayEndpoint.Request(route, Map.of(), query, "", ""));
  }
}
