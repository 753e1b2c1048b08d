package io.mycelium.node.api.http;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.TaskId;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.node.api.FleetViews;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The routes that a dashboard polls. They must come before {@code /v1/{kind}}. */
public final class ViewRoutes {
  /** How long a frozen node may delay the answers of the others. */
  private static final Duration NODE_LIMIT = Duration.ofSeconds(3);

  /** The most downloads in the answers of all nodes together. */
  private static final int MAX_SWARMS = 1_000;

  private ViewRoutes() {}

  /** The routes; {@code nodes} has the ids of those that {@code carrier} reaches. */
  public static List<Route> over(
      FleetViews views, Supplier<List<String>> nodes, RelayRoutes.Carrier carrier) {
    return List.of(
        get("/v1/task-counts", _ -> views.taskCounts()),
        get(
            "/v1/tasks/{task}/attempts",
            request -> Map.of("items", views.attempts(new TaskId(request.path("task"))))),
        get(
            "/v1/audit/timeline",
            request -> views.at(AuditRoutes.time(request, "time"), ListParameters.of(request))),
        get("/v1/volumes", _ -> Map.of("items", views.volumes(nodes.get()))),
        get("/v1/audit/verification", _ -> views.verification()),
        get(
            "/v1/each-node/memory",
            request -> each(nodes.get(), carrier, relayed("/v1/memory", Map.of(), request.who()))),
        get("/v1/each-node/swarms", request -> swarms(nodes.get(), carrier, request.who())));
  }

  private static Route get(String template, Function<ApiRequest, Object> answer) {
    return new Route(
        "GET",
        template,
        Access.VIEWER,
        0,
        request -> {
          try {
            return ApiResponse.ok(answer.apply(request));
          } catch (AuditException e) {
            throw new ApiException(ApiError.of(e.reason()), String.valueOf(e.getMessage()));
          }
        });
  }

  private static Object swarms(List<String> nodes, RelayRoutes.Carrier carrier, Principal who) {
    int limit = Math.max(1, MAX_SWARMS / Math.max(1, nodes.size()));
    Map<String, String> parameters = Map.of("kind", "swarms", "limit", Integer.toString(limit));
    return each(nodes, carrier, relayed("/v1/{kind}", parameters, who));
  }

  private static RelayEndpoint.Request relayed(
      String template, Map<String, String> parameters, Principal who) {
    return new RelayEndpoint.Request(
        "GET " + template, parameters, parameters, who.name(), who.role().name());
  }

  /** One item a node, with the fact {@code answer} unless the node gave none in time. */
  private static Object each(
      List<String> nodes, RelayRoutes.Carrier carrier, RelayEndpoint.Request request) {
    Map<String, CompletableFuture<Map<String, Object>>> answers = new TreeMap<>();
    for (String node : nodes) {
      answers.put(
          node,
          CompletableFuture.supplyAsync(
                  () -> facts(carrier.call(node, request)), Thread::startVirtualThread)
              .orTimeout(NODE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(_ -> Map.of()));
    }
    return Map.of(
        "items",
        answers.entrySet().stream()
            .map(answer -> new Resource(answer.getKey(), answer.getValue().join()))
            .toList());
  }

  private static Map<String, Object> facts(RelayEndpoint.Answer answer) {
    byte[] json = answer.json().getBytes(StandardCharsets.UTF_8);
    return answer.status() == 200
        ? Map.of("answer", Json.readObject(json, "the answer"))
        : Map.of();
  }
}
