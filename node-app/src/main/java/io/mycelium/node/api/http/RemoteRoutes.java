package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.RemoteApi;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes for tokens, bundles and moving tasks. */
public final class RemoteRoutes {

  private static final String RELEASE = "/v1/releases/{component}/{version}";

  private final RemoteApi api;

  private RemoteRoutes(RemoteApi api) {
    this.api = api;
  }

  /** These routes before the others, among which {@code /v1/{kind}} would match their paths. */
  public static List<Route> before(RemoteApi api, List<Route> others) {
    return Stream.concat(new RemoteRoutes(api).all().stream(), others.stream()).toList();
  }

  private List<Route> all() {
    return List.of(
        new Route("GET", "/v1/identity", Access.VIEWER, 0, _ -> ApiResponse.ok(api.identity())),
        new Route("GET", "/v1/tokens", Access.ADMIN, 0, _ -> tokens()),
        post("/v1/tokens/{token}/create", Access.ADMIN, 0, this::create),
        post("/v1/tokens/{token}/revoke", Access.ADMIN, 0, this::revoke),
        post(
            "/v1/uploads/{upload}/parts/{offset}",
            Access.OPERATOR,
            Protocol.MAX_PART_BYTES,
            this::upload),
        post("/v1/uploads/{upload}/discard", Access.OPERATOR, 0, this::discard),
        post(RELEASE + "/store/{upload}", Access.OPERATOR, 0, this::store),
        post(RELEASE + "/copy", Access.OPERATOR, 0, this::copy),
        new Route("GET", RELEASE + "/chunks/{chunk}", Access.OPERATOR, 0, this::chunk),
        new Route("GET", "/v1/nodes/{node}/last-copies", Access.VIEWER, 0, this::lastCopies),
        post("/v1/nodes/{node}/move/{task}", Access.OPERATOR, 0, this::move));
  }

  private static Route post(
      String template, Access access, int maxBodyBytes, Function<ApiRequest, Outcome> handler) {
    return new Route(
        "POST", template, access, maxBodyBytes, request -> Routes.outcome(handler.apply(request)));
  }

  private ApiResponse tokens() {
    return ApiResponse.ok(
        Map.of("items", api.tokens().list().stream().map(Principal::shown).toList()));
  }

  private Outcome create(ApiRequest request) {
    String name = request.path("token");
    String typed = request.query("role", "viewer");
    Role role =
        Stream.of(Role.values())
            .filter(each -> each.name().equalsIgnoreCase(typed))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "role is '%s'; use viewer, operator or admin".formatted(typed)));
    return api.tokens().create(new Principal(name, role), request.who());
  }

  private Outcome revoke(ApiRequest request) {
    return api.tokens().revoke(request.path("token"), request.who());
  }

  private Outcome upload(ApiRequest request) {
    return api.bundles()
        .upload(request.path("upload"), number("offset", request.path("offset")), request.body());
  }

  private Outcome discard(ApiRequest request) {
    return api.bundles().discard(request.path("upload"));
  }

  private Outcome store(ApiRequest request) {
    return api.bundles().store(request.path("upload"), component(request), version(request));
  }

  private Outcome copy(ApiRequest request) {
    long machines = request.number("machines", 2);
    if (machines != 1 && machines != 2) {
      throw new IllegalArgumentException("machines is %d; use 1 or 2".formatted(machines));
    }
    return api.bundles().copy(component(request), version(request), machines == 2, request.who());
  }

  private ApiResponse chunk(ApiRequest request) {
    String typed = request.path("chunk");
    ComponentId component = component(request);
    Version version = version(request);
    long index = number("chunk", typed);
    byte[] chunk =
        api.bundles()
            .chunk(component, version, index, request.who())
            .orElseThrow(
                () ->
                    new ApiException(
                        ApiError.NOT_FOUND,
                        "this node does not have chunk %d of %s %s"
                            .formatted(index, component, version)));
    return new ApiResponse.Download("application/octet-stream", out -> out.write(chunk));
  }

  private ApiResponse lastCopies(ApiRequest request) {
    return ApiResponse.ok(api.lastCopies().apply(new NodeId(request.path("node"))));
  }

  private Outcome move(ApiRequest request) {
    String task = request.path("task");
    NodeId node = new NodeId(request.path("node"));
    return api.tasks().move(new TaskId(task), node, request.who());
  }

  private static ComponentId component(ApiRequest request) {
    return new ComponentId(request.path("component"));
  }

  private static Version version(ApiRequest request) {
    return Version.parse(request.path("version"));
  }

  private static long number(String name, String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException("%s is '%s'; use a number from 0".formatted(name, text));
    }
    return Long.parseLong(text);
  }
}
