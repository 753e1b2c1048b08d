package io.mycelium.node.dashboard;

import io.mycelium.distribution.bundle.Program;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.BrowserLogins;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Logs browsers in and out, and checks the login of their requests. */
public final class LoginRoutes implements BrowserLogins {

  static final String CODE_HEADER = "Mycelium-Code";
  static final String KEY_HEADER = "Mycelium-Key";

  /** The only changes that a login may make, whatever its role. */
  private static final Pattern ACTIONS =
      Pattern.compile(
          "/v1/(tasks(/[^/]+/(cancel|retry))?|nodes/[^/]+/(drain|resume|promote|demote)"
              + "|jobs/[^/]+/(cancel|retry)|components/[^/]+/(rollout/abort|input)"
              + "|files/[0-9a-f]{64}/[0-9]+/(store|parts/[0-9]+))");

  private final Logins logins;
  private final Tokens tokens;

  /** A login lasts only as long as its token is among {@code tokens}. */
  public LoginRoutes(Logins logins, Tokens tokens) {
    this.logins = logins;
    this.tokens = tokens;
  }

  /** The routes of the login, then those of the pages. */
  public List<Route> routes() {
    return List.of(
        new Route("POST", Protocol.DASHBOARD_CODES, Access.VIEWER, 0, this::code),
        new Route("POST", "/dashboard/login", Access.PUBLIC, 0, _ -> raw(this::logIn)),
        new Route("POST", "/dashboard/logout", Access.PUBLIC, 0, _ -> raw(this::logOut)),
        new Route("GET", "/", Access.PUBLIC, 0, _ -> raw(Pages::redirect)),
        new Route("GET", "/dashboard", Access.PUBLIC, 0, _ -> raw(Pages::redirect)),
        new Route("GET", "/dashboard/{file}", Access.PUBLIC, 0, Pages::file));
  }

  /** A one-time code for the owner of a token. */
  public String code(Principal owner) {
    return logins.newCode(
        tokens.hashOf(owner).orElseThrow(() -> unauthenticated("the token has been revoked")));
  }

  private ApiResponse code(ApiRequest request) {
    return ApiResponse.ok(Map.of("code", code(request.who())));
  }

  @Override
  public Optional<Principal> owner(Route route, Request request) {
    String key = header(request, KEY_HEADER);
    if (key.isEmpty()) {
      return Optional.empty();
    }
    if (!isSameOrigin(request)) {
      throw new ApiException(ApiError.FORBIDDEN, "the request comes from another site");
    }
    Principal owner =
        Request.getCookies(request).stream()
            .filter(cookie -> cookie.getName().equals(cookieName(request)))
            .flatMap(cookie -> logins.token(new Logins.Login(key, cookie.getValue())).stream())
            .flatMap(hash -> tokens.ownerOf(hash).stream())
            .findFirst()
            .orElseThrow(
                () ->
                    unauthenticated(
                        "the login has expired, its token was revoked, or its server has restarted"));
    String path = request.getHttpURI().getPath();
    boolean allowed =
        request.getMethod().equals("GET")
            ? path.startsWith("/v1/") && route.access() != Access.ADMIN
            : ACTIONS.matcher(path).matches();
    if (!allowed) {
      throw new ApiException(ApiError.FORBIDDEN, "this needs an API token, not a dashboard login");
    }
    return Optional.of(owner);
  }

  /** A login can't publish, so it brings no code of its own as a command either. */
  @Override
  public void checkBody(String path, byte[] body) {
    if (path.equals("/v1/tasks")
        && body.length > 0
        && Json.readObject(body, "the task").path("operation").asText().equals(Program.EXEC)) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "an unsigned command needs an API token, not a dashboard login; use 'mycelium exec'");
    }
  }

  private void logIn(Request request, Response response, Callback callback) {
    Optional<Logins.Login> login =
        isSameOrigin(request) ? logins.logIn(header(request, CODE_HEADER)) : Optional.empty();
    if (login.isEmpty()) {
      String message = "this link has been used or is too old; run 'mycelium dashboard' again";
      ApiError error = ApiError.UNAUTHENTICATED;
      response.setStatus(error.status());
      answer(response, Map.of("error", Map.of("code", error.code(), "message", message)), callback);
      return;
    }
    setCookie(request, response, login.get().cookie(), Logins.LOGIN_LIFETIME.toSeconds());
    answer(response, Map.of("key", login.get().key()), callback);
  }

  private void logOut(Request request, Response response, Callback callback) {
    String key = header(request, KEY_HEADER);
    if (!key.isEmpty()) {
      logins.logOut(key);
      setCookie(request, response, "", 0);
    }
    answer(response, Map.of(), callback);
  }

  private static void setCookie(Request request, Response response, String value, long seconds) {
    // Behind a reverse proxy only the browser knows that the connection has TLS.
    boolean secure = request.isSecure() || header(request, "Origin").startsWith("https:");
    Response.addCookie(
        response,
        HttpCookie.build(cookieName(request), value)
            .path(prefix(request) + "/v1")
            .maxAge(seconds)
            .httpOnly(true)
            .sameSite(HttpCookie.SameSite.STRICT)
            .secure(secure)
            .build());
  }

  /** The path below which a proxy serves this node. The page names it, and so may the proxy. */
  private static String prefix(Request request) {
    String prefix = header(request, "X-Forwarded-Prefix").replaceFirst("/$", "");
    return prefix.matches("/[\\w.~%/@+:-]{1,200}") ? prefix : "";
  }

  /** Nodes on one host share their cookies, so each has a name of its own. */
  private static String cookieName(Request request) {
    return "mycelium-" + Request.getServerPort(request);
  }

  /** A second check: no other origin may send the headers above, since no preflight succeeds. */
  private static boolean isSameOrigin(Request request) {
    String site = header(request, "Sec-Fetch-Site");
    return site.isEmpty() || site.equals("same-origin");
  }

  private static String header(Request request, String name) {
    return Objects.requireNonNullElse(request.getHeaders().get(name), "");
  }

  private static void answer(Response response, Object value, Callback callback) {
    byte[] json = Json.write(value).getBytes(StandardCharsets.UTF_8);
    Pages.send(response, "application/json", json, callback);
  }

  private static ApiResponse raw(ApiResponse.RawHandler handler) {
    return new ApiResponse.Raw(handler);
  }

  private static ApiException unauthenticated(String message) {
    return new ApiException(ApiError.UNAUTHENTICATED, message);
  }
}
