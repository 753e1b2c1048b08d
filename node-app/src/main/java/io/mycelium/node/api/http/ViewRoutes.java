package io.mycelium.node.api.http;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.ViewsApi;
import io.mycelium.fleet.routes.ViewsApi.NodeAnswerFacts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The routes by which a dashboard polls every node at once. */
public final class ViewRoutes {
  /** How long a frozen node may delay the answers of the others. */
  private static final Duration NODE_LIMIT = Duration.ofSeconds(3);

  /** The most downloads in the answers of all nodes together. */
  private static final int MAX_SWARMS = 1_000;

  private ViewRoutes() {}

  /**
   * The routes.
   *
   * @param members the ids of the members that {@code carrier} reaches
   * @param nodes the same with the workers
   */
  public static List<Route> over(
      Supplier<List<String>> members, Supplier<List<String>> nodes, RelayRoutes.Carrier carrier) {
    return List.of(
        Route.of(
            ViewsApi.GET_MEMORY_OF_EACH_NODE,
            request ->
                each(nodes.get(), carrier, relayed(NodesApi.GET_MEMORY, Map.of(), request.who()))),
        Route.of(
            ViewsApi.LIST_SWARMS_OF_EACH_NODE,
            request -> swarms(members.get(), carrier, request.who())));
  }

  private static ListPage swarms(List<String> nodes, RelayRoutes.Carrier carrier, Principal who) {
    int limit = Math.max(1, MAX_SWARMS / Math.max(1, nodes.size()));
    Map<String, String> parameters = Map.of("kind", "swarms", "limit", Integer.toString(limit));
    return each(nodes, carrier, relayed(ResourcesApi.LIST_RESOURCES, parameters, who));
  }

  private static RelayEndpoint.Request relayed(
      Operation<Void, ?> operation, Map<String, String> parameters, Principal who) {
    return new RelayEndpoint.Request(
        "GET " + operation.name().path(), parameters, parameters, who.name(), who.role().name());
  }

  /** One item a node, with the fact {@code answer} unless the node gave none in time. */
  private static ListPage each(
      List<String> nodes, RelayRoutes.Carrier carrier, RelayEndpoint.Request request) {
    Map<String, CompletableFuture<NodeAnswerFacts>> answers = new TreeMap<>();
    for (String node : nodes) {
      answers.put(
          node,
          CompletableFuture.supplyAsync(
                  () -> facts(carrier.call(node, request)), Thread::startVirtualThread)
              .orTimeout(NODE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(_ -> new NodeAnswerFacts(null)));
    }
    return ListPage.of(
        answers.entrySet().stream()
            .map(answer -> Resource.of(answer.getKey(), answer.getValue().join()))
            .toList());
  }

  private static NodeAnswerFacts facts(RelayEndpoint.Answer answer) {
    byte[] json = answer.json().getBytes(StandardCharsets.UTF_8);
    return new NodeAnswerFacts(answer.status() == 200 ? Json.readObject(json, "the answer") : null);
  }
}
