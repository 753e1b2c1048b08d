package io.mycelium.node.api.http;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ComponentPatterns;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.Times;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.node.api.RemoteApi;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The routes for tokens, bundles and last copies. */
public final class RemoteRoutes {

  private final RemoteApi api;

  private RemoteRoutes(RemoteApi api) {
    this.api = api;
  }

  /** These routes and the others. */
  public static List<Route> before(RemoteApi api, List<Route> others) {
    return Stream.concat(new RemoteRoutes(api).all().stream(), others.stream()).toList();
  }

  private List<Route> all() {
    return List.of(
        Route.of(SecurityApi.GET_IDENTITY, _ -> api.identity().get()),
        Route.of(
            SecurityApi.LIST_TOKENS,
            _ -> ListPage.of(api.tokens().list().stream().map(SecurityApi::shown).toList())),
        Route.of(SecurityApi.CREATE_TOKEN, request -> create(request).orThrow()),
        Route.of(
            SecurityApi.REVOKE_TOKEN,
            request -> api.tokens().revoke(request.path("token"), request.who()).orThrow()),
        Route.of(ReleasesApi.UPLOAD_PART, (request, part) -> upload(request, part).orThrow()),
        Route.of(
            ReleasesApi.DISCARD_UPLOAD,
            request -> api.bundles().discard(request.path("upload")).orThrow()),
        Route.of(ReleasesApi.STORE_BUNDLE, request -> store(request).orThrow()),
        Route.of(ReleasesApi.COPY_BUNDLE, request -> copy(request).orThrow()),
        Route.responding(ReleasesApi.GET_CHUNK, this::chunk),
        Route.of(NodesApi.GET_LAST_COPIES, request -> api.lastCopies().apply(request.node())));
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
    List<String> components =
        Optional.ofNullable(request.query().get("components"))
            .map(ComponentPatterns::parse)
            .orElse(List.of());
    if (role == Role.ADMIN && !components.isEmpty()) {
      throw new IllegalArgumentException(
          "an admin could create other tokens, and so can't be limited to components; use the role operator");
    }
    String expires =
        Optional.ofNullable(request.query().get("ttl")).map(RemoteRoutes::end).orElse("");
    return api.tokens().create(new Principal(name, role, components, expires), request.who());
  }

  private static String end(String ttl) {
    Duration length = Times.duration(ttl);
    if (length.toSeconds() < 1) {
      throw new IllegalArgumentException(
          "ttl is '%s'; give 1s or more, or leave it out".formatted(ttl));
    }
    return Instant.ofEpochMilli(InstantSource.system().millis() + length.toMillis()).toString();
  }

  private Outcome upload(ApiRequest request, byte[] part) {
    return api.bundles()
        .upload(request.path("upload"), number("offset", request.path("offset")), part);
  }

  private Outcome store(ApiRequest request) {
    return api.bundles().store(request.path("upload"), request.component(), version(request));
  }

  private Outcome copy(ApiRequest request) {
    long machines = request.number("machines", 2);
    if (machines != 1 && machines != 2) {
      throw new IllegalArgumentException("machines is %d; use 1 or 2".formatted(machines));
    }
    return api.bundles().copy(request.component(), version(request), machines == 2, request.who());
  }

  private ApiResponse chunk(ApiRequest request) {
    String typed = request.path("chunk");
    ComponentId component = request.component();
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

  private static Version version(ApiRequest request) {
    return Version.parse(request.path("version"));
  }

  static long number(String name, String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException("%s is '%s'; use a number from 0".formatted(name, text));
    }
    return Long.parseLong(text);
  }
}
