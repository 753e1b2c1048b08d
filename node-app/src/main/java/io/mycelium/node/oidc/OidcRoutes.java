package io.mycelium.node.oidc;

import io.mycelium.distribution.source.access.Environment;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.machine.settings.OidcSettings;
import io.mycelium.node.api.http.Route;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** The public routes by which a person gets an API token. */
public final class OidcRoutes {
  /** Anybody may call these routes, and each call may wait for the provider. */
  private static final int MAX_CALLS = 8;

  private final Optional<OidcSettings> settings;
  private final Optional<OidcProvider> provider;
  private final Semaphore calls = new Semaphore(MAX_CALLS);

  private OidcRoutes(Optional<OidcSettings> settings) {
    this.settings = settings;
    // A lambda, so that a node without a provider loads none of the library.
    this.provider =
        settings.map(
            set -> new OidcProvider(set, new Proxies(ProxySettings.DEFAULT, Environment.SYSTEM)));
  }

  /** The routes; {@code logIn} creates a person's token. */
  public static List<Route> over(
      Optional<OidcSettings> settings, Function<Principal, Outcome> logIn, InstantSource clock) {
    OidcRoutes routes = new OidcRoutes(settings);
    return List.of(
        Route.of(
            SecurityApi.GET_LOGIN,
            _ ->
                new SecurityApi.LoginOffer(
                    settings.map(set -> set.issuer().toString()).orElse(""))),
        Route.of(
            SecurityApi.START_LOGIN,
            (_, asked) -> routes.call(provider -> provider.start(redirect(asked.redirectUri())))),
        Route.of(
            SecurityApi.FINISH_LOGIN,
            (_, proof) -> {
              Map<String, Object> claims =
                  routes.call(
                      provider ->
                          provider.finish(
                              proof.code(), proof.verifier(), redirect(proof.redirectUri())));
              return logIn
                  .apply(routes.settings.orElseThrow().person(claims, clock.instant()))
                  .orThrow();
            }));
  }

  private static URI redirect(String text) {
    if (!text.matches("https?://\\S+")) {
      throw new IllegalArgumentException("redirect-uri is not an http: or https: address");
    }
    return URI.create(text);
  }

  private <T> T call(Function<OidcProvider, T> work) {
    OidcProvider known =
        provider.orElseThrow(
            () ->
                new ApiException(
                    ApiError.CONFLICT,
                    "this node has no provider of logins; set mycelium.oidc in its mycelium.conf, or use an API token"));
    if (!calls.tryAcquire()) {
      throw new ApiException(
          ApiError.OVERLOADED,
          "this node has reached its limit of %d concurrent logins; try again"
              .formatted(MAX_CALLS));
    }
    try {
      return work.apply(known);
    } finally {
      calls.release();
    }
  }
}
