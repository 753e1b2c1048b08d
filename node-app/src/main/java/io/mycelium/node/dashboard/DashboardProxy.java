package io.mycelium.node.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.dashboard.DashboardServer;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import java.io.OutputStream;
import java.net.URI;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves the dashboard on loopback, and passes its requests on with the user's API token. */
public final class DashboardProxy implements DashboardServer {
  /** The most parts of a path after {@code /v1}. */
  private static final int MAX_PARTS = 5;

  /** The first parts that the pages use. The user's token may allow much more. */
  private static final List<String> FORWARDED =
      List.of(
          "audit clock components config each-node events extensions files instances jobs memory nodes problems releases residents roles schedules services task-activity task-counts tasks volumes whoami"
              .split(" "));

  private final HttpApi http;
  private final LoginRoutes login;
  private final Principal user;

  private DashboardProxy(HttpApi http, LoginRoutes login, Principal user) {
    this.http = http;
    this.login = login;
    this.user = user;
  }

  /** Gives the command line this server. */
  public static final class Provider implements DashboardServer.Provider {
    @Override
    public DashboardServer start(ApiClient fleet, int port) {
      return DashboardProxy.start(fleet, port);
    }
  }

  private static DashboardProxy start(ApiClient fleet, int port) {
    Principal user = fleet.send(SecurityApi.GET_PRINCIPAL.at());
    // No text has this hash, so only logins are accepted.
    Tokens tokens = new Tokens(() -> List.of(new ApiToken(user, "proxy")));
    LoginRoutes login =
        new LoginRoutes(new Logins(InstantSource.system(), new SecureRandom()), tokens);
    List<Route> routes = new ArrayList<>(login.routes());
    routes.addFirst(
        new Route("POST", Protocol.DASHBOARD_CODES, Access.PUBLIC, 0, DashboardProxy::refuseToken));
    StringBuilder template = new StringBuilder("/v1");
    for (int part = 0; part < MAX_PARTS; part++) {
      String path = template.append("/{").append(part).append('}').toString();
      for (String method : List.of("GET", "POST")) {
        routes.add(
            new Route(
                method,
                path,
                Access.VIEWER,
                TasksApi.MAX_TASK_BYTES,
                request -> forward(fleet, method, request)));
      }
    }
    try {
      return new DashboardProxy(
          HttpApi.start(HttpSettings.loopback(port), tokens.with(login), routes), login, user);
    } catch (IllegalStateException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static ApiResponse refuseToken(ApiRequest request) {
    throw new ApiException(
        ApiError.INVALID,
        "'mycelium dashboard' serves this page; end it, and run it again for a new link");
  }

  private static ApiResponse forward(ApiClient fleet, String method, ApiRequest request) {
    if (!FORWARDED.contains(request.path("0")) || request.path().containsValue("..")) {
      throw new ApiException(ApiError.FORBIDDEN, "this needs an API token, not a dashboard login");
    }
    String path =
        new TreeMap<>(request.path())
            .values().stream().map(Protocol::encode).collect(Collectors.joining("/", "/v1/", "?"));
    String query =
        request.query().entrySet().stream()
            .map(each -> Protocol.encode(each.getKey()) + "=" + Protocol.encode(each.getValue()))
            .collect(Collectors.joining("&"));
    try {
      if (Stream.of("verify?", "why/", "attestations/")
          .anyMatch(is -> path.startsWith("/v1/audit/" + is))) {
        return awaited(fleet, path + query);
      }
      boolean isFile = path.startsWith("/v1/files/");
      if (method.equals("GET")
          && ((isFile && path.endsWith("/content?")) || path.equals("/v1/audit/export?"))) {
        return new ApiResponse.Download(
            "application/octet-stream", out -> download(fleet, path + query, out));
      }
      return ApiResponse.ok(
          method.equals("GET")
              ? fleet.get(path + query)
              : fleet.post(
                  path + query,
                  isFile ? "application/octet-stream" : "application/json",
                  request.body()));
    } catch (RefusedException e) {
      throw error(e);
    }
  }

  private static void download(ApiClient fleet, String path, OutputStream out) {
    try {
      fleet.download(path, out);
    } catch (RefusedException e) {
      throw error(e);
    }
  }

  /** Follows long work by its progress; a plain request would time out and start it again. */
  private static ApiResponse awaited(ApiClient fleet, String path) {
    List<JsonNode> ends = new ArrayList<>();
    fleet.follow(path, event -> event.has("events") || !ends.add(event));
    if (ends.isEmpty()) {
      throw new ApiException(ApiError.UNAVAILABLE, "the node ended its answer early; try again");
    }
    JsonNode error = ends.getFirst().path("error");
    if (error.isObject()) {
      String code = error.path("code").asText();
      throw error(
          new RefusedException("%s (%s)".formatted(error.path("message").asText(), code), code));
    }
    return ApiResponse.ok(ends.getFirst().path("result"));
  }

  /** The client ends the message of a node's refusal with its code in parentheses. */
  private static ApiException error(RefusedException refusal) {
    String message = String.valueOf(refusal.getMessage());
    return Stream.of(ApiError.values())
        .filter(error -> error.caused(refusal))
        .map(error -> new ApiException(error, message.substring(0, message.lastIndexOf(" ("))))
        .findFirst()
        .orElseGet(() -> new ApiException(ApiError.UNAVAILABLE, message));
  }

  @Override
  public URI address() {
    return http.address();
  }

  @Override
  public String newCode() {
    return login.code(user);
  }

  @Override
  public void close() {
    http.close();
  }
}
