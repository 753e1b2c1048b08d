package io.mycelium.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.fleet.routes.SettingsApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the routes that concern one node take the query parameter {@code target}. The node that
 * receives the request checks the token; the target runs the route.
 */
public final class RelayRoutes {

  private static final Logger LOG = LoggerFactory.getLogger(RelayRoutes.class);

  /** Below the limit of a message between nodes. */
  private static final int MAX_ANSWER_BYTES = 1_000_000;

  private final List<Route> routes;

  /** Carries a request to a node, given by name or id. */
  @FunctionalInterface
  public interface Carrier {
    /** The node's answer; throws {@link UnavailableException} if there is none. */
    RelayEndpoint.Answer call(String node, RelayEndpoint.Request request);
  }

  /** Relays to and from these routes. */
  public RelayRoutes(List<Route> routes) {
    this.routes = List.copyOf(routes);
  }

  /** The routes, of which those that concern one node accept a target. */
  public List<Route> through(Carrier carrier) {
    return routes.stream()
        .map(
            route ->
                isOfOneNode(route) ? route.with(request -> send(route, request, carrier)) : route)
        .toList();
  }

  private static boolean isOfOneNode(Route route) {
    return SettingsApi.LIST_SETTINGS.equals(route.operation())
        || Stream.of("/v1/cache", "/v1/memory", "/v1/{kind}")
            .anyMatch(route.template()::startsWith);
  }

  private static String nameOf(Route route) {
    return route.method() + " " + route.template();
  }

  private static ApiResponse send(Route route, ApiRequest request, Carrier carrier) {
    String target = request.query(Protocol.TARGET, "");
    String kind = route.template().contains("{kind}") ? request.path("kind") : "swarms";
    if (target.isEmpty() || !ResourceKind.named(kind).equals(Optional.of(ResourceKind.SWARMS))) {
      return route.handler().handle(request);
    }
    Principal who = request.who();
    RelayEndpoint.Answer answer =
        carrier.call(
            target,
            new RelayEndpoint.Request(
                nameOf(route), request.path(), request.query(), who.name(), who.role().name()));
    return new ApiResponse.Text(answer.status(), "application/json", answer.json());
  }

  /** Runs a request that another node has sent. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    try {
      return answer(request);
    } catch (ApiException e) {
      return error(e.error(), e.getMessage());
    } catch (IllegalArgumentException e) {
      return error(ApiError.INVALID, e.getMessage());
    } catch (UnavailableException e) {
      return error(ApiError.UNAVAILABLE, e.getMessage());
    } catch (RuntimeException e) {
      LOG.error("{} failed", request.route(), e);
      return error(ApiError.INTERNAL, "the target could not answer; its log has the cause");
    }
  }

  private RelayEndpoint.Answer answer(RelayEndpoint.Request request) {
    Route route =
        routes.stream()
            .filter(each -> isOfOneNode(each) && nameOf(each).equals(request.route()))
            .findFirst()
            .orElseThrow(
                () -> new ApiException(ApiError.NOT_FOUND, "the target has no " + request.route()));
    Principal who = new Principal(request.principal(), Role.valueOf(request.role()));
    ApiResponse response =
        route
            .handler()
            .handle(new ApiRequest(request.path(), request.query(), new byte[0], false, who));
    if (!(response instanceof ApiResponse.Json(int status, Object value))) {
      throw new IllegalStateException(request.route() + " does not answer with JSON");
    }
    String json = Json.write(value);
    return json.getBytes(UTF_8).length <= MAX_ANSWER_BYTES
        ? new RelayEndpoint.Answer(status, json)
        : error(
            ApiError.TOO_LARGE,
            "the answer exceeds the %d bytes that can be relayed; ask that node with --url"
                .formatted(MAX_ANSWER_BYTES));
  }

  private static RelayEndpoint.Answer error(ApiError error, @Nullable String message) {
    return new RelayEndpoint.Answer(
        error.status(),
        Json.write(
            Map.of("error", Map.of("code", error.code(), "message", String.valueOf(message)))));
  }
}
