package io.mycelium.node.api.http;

import io.mycelium.distribution.FullDisk;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.machine.settings.TlsListener;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a request, and passes it to its route or answers with an error. */
final class Gatekeeper extends Handler.Abstract {
  private static final Logger LOG = LoggerFactory.getLogger(Gatekeeper.class);
  private static final int MAX_DISCARDED_BYTES = 4 << 20;
  private static final int MAX_WAITS = 1_024;
  private static final String BEARER = "Bearer ";
  private static final Principal ANONYMOUS = new Principal("anonymous", Role.VIEWER);

  private final HostAllowList hosts;
  private final HostAllowList tlsHosts;
  private final Tokens tokens;
  private final List<Route> routes;
  private final HttpSettings settings;
  private final Semaphore requests;
  private final Semaphore streams;
  private final Semaphore waits = new Semaphore(MAX_WAITS);
  private final Consumer<RefusedLogin> refusals;

  Gatekeeper(
      HttpSettings settings, Tokens tokens, List<Route> routes, Consumer<RefusedLogin> refusals) {
    this.refusals = refusals;
    this.settings = settings;
    this.tokens = tokens;
    // Paths such as /v1/{kind} come last, because they match those of other routes too.
    this.routes =
        routes.stream()
            .sorted(Comparator.comparing(route -> route.template().startsWith("/v1/{")))
            .toList();
    TlsListener tls = settings.tls();
    hosts = new HostAllowList(settings.allowedHosts());
    tlsHosts = tls == null ? hosts : new HostAllowList(tls.allowedHosts());
    requests = new Semaphore(settings.maxRequests());
    streams = new Semaphore(settings.maxStreams());
  }

  private record Matched(Route route, Map<String, String> values) {}

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    Answer answer = new Answer(response, callback);
    Answer refusal = new Answer(response, afterDiscardingBody(request, callback));
    if (!requests.tryAcquire()) {
      refusal.error(ApiError.OVERLOADED, overloaded("requests", settings.maxRequests()));
      return true;
    }
    ApiResponse result;
    try {
      result = passGates(request, new ClientPresence(request, response));
      while (result instanceof ApiResponse.Later(var pause, var due)) {
        waitWithoutPermit(request, pause);
        result = due.get();
      }
    } catch (ApiException e) {
      if (e.error() == ApiError.METHOD_NOT_ALLOWED) {
        response.getHeaders().put(HttpHeader.ALLOW, allowed(request.getHttpURI().getPath()));
      }
      refusal.error(e.error(), String.valueOf(e.getMessage()));
      return true;
    } catch (IllegalArgumentException e) {
      answer.error(ApiError.INVALID, String.valueOf(e.getMessage()));
      return true;
    } catch (UnavailableException e) {
      answer.error(ApiError.UNAVAILABLE, String.valueOf(e.getMessage()));
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.error("{} {} failed", request.getMethod(), request.getHttpURI().getPath(), e);
      answer.error(
          ApiError.INTERNAL,
          FullDisk.explain(e).orElse("the node could not answer; its log has the cause"));
      return true;
    } finally {
      requests.release();
    }
    send(result, answer);
    return true;
  }

  /**
   * Closing a connection with an unread body resets it, and a client that is still sending then
   * loses the answer. The body is read after the answer, without a thread or a permit.
   */
  private static Callback afterDiscardingBody(Request request, Callback callback) {
    long length = request.getLength();
    return length > 0 && length <= MAX_DISCARDED_BYTES
        ? Callback.from(() -> Content.Source.consumeAll(request, callback), callback::failed)
        : callback;
  }

  /** Requests that wait have their own limit, so that they keep no other request out. */
  private void waitWithoutPermit(Request request, Runnable pause) {
    if (waits.tryAcquire()) {
      request.addIdleTimeoutListener(_ -> false);
      requests.release();
      try {
        pause.run();
      } finally {
        requests.acquireUninterruptibly();
        waits.release();
      }
    }
  }

  private void send(ApiResponse result, Answer answer) {
    switch (result) {
      case ApiResponse.Json(int status, Object value) ->
          answer.text(status, "application/json", Json.write(value));
      case ApiResponse.Text(int status, String type, String text) ->
          answer.text(status, type, text);
      case ApiResponse.Stream(var source) -> stream(() -> answer.stream(source), answer);
      case ApiResponse.Later later -> send(later.answer().get(), answer);
      case ApiResponse.Raw(var handler) -> answer.raw(handler);
      case ApiResponse.Download file -> stream(() -> answer.download(file), answer);
      case ApiResponse.Ranged file -> stream(() -> answer.ranged(file), answer);
    }
  }

  private void stream(Runnable sending, Answer answer) {
    if (!streams.tryAcquire()) {
      answer.error(ApiError.OVERLOADED, overloaded("streams", settings.maxStreams()));
      return;
    }
    try {
      sending.run();
    } finally {
      streams.release();
    }
  }

  private static String overloaded(String what, int limit) {
    return "this node has reached its limit of %d concurrent %s; try again".formatted(limit, what);
  }

  private ApiResponse passGates(Request request, BooleanSupplier connected) throws IOException {
    String host = Optional.ofNullable(request.getHeaders().get(HttpHeader.HOST)).orElse("");
    boolean secure = request.getConnectionMetaData().isSecure();
    if (!(secure ? tlsHosts : hosts).allows(host, secure)) {
      throw new ApiException(
          ApiError.FORBIDDEN,
          "host '%s' is not on the list of allowed hosts%s"
              .formatted(host, secure ? "; add it to mycelium.api.allowed-hosts" : ""));
    }
    Matched matched = matched(request.getMethod(), request.getHttpURI().getPath());
    Principal who = authorised(matched.route(), request);
    boolean raw = matched.route().template().endsWith(Route.ANY_REST);
    byte[] body = raw ? new byte[0] : body(request, matched.route().maxBodyBytes());
    Optional.ofNullable(matched.route().operation())
        .ifPresent(operation -> operation.request().checkCounts(body));
    if (matched.route().access().role().isPresent() && bearer(request).isEmpty()) {
      tokens.logins().checkBody(request.getHttpURI().getPath(), body);
    }
    String trace = Traceparent.of(request.getHeaders().getValuesList(Traceparent.HEADER));
    BooleanSupplier valid = () -> isStillValid(matched.route(), request);
    if (matched.route().access() != Access.PUBLIC) {
      RevocationWatch.start(request, valid);
    }
    try {
      return matched
          .route()
          .handler()
          .handle(
              new ApiRequest(
                  matched.values(),
                  query(request),
                  body,
                  streaming(request),
                  who,
                  trace,
                  valid,
                  connected));
    } catch (ApiException e) {
      // A public route is authorized by its body, and its message may quote that.
      if (!who.components().isEmpty() && e.error() == ApiError.FORBIDDEN) {
        report(
            matched.route(),
            request,
            who.name(),
            "the request is outside of the token's components");
      }
      if (matched.route().access() == Access.PUBLIC && e.error() == ApiError.FORBIDDEN) {
        report(
            matched.route(),
            request,
            "",
            matched.route().template().startsWith("/v1/login")
                ? String.valueOf(e.getMessage())
                : "the join token or signature was refused");
      }
      throw e;
    }
  }

  private Matched matched(String method, String path) {
    boolean known = false;
    for (Route route : routes) {
      Optional<Map<String, String>> values = route.match(path);
      if (values.isPresent()) {
        known = true;
        if (methods(route).contains(method) || route.method().equals(Route.ANY_METHOD)) {
          return new Matched(route, values.get());
        }
      }
    }
    throw known
        ? new ApiException(
            ApiError.METHOD_NOT_ALLOWED,
            "%s does not support the method %s".formatted(path, method))
        : new ApiException(ApiError.NOT_FOUND, "there is no path " + path);
  }

  private static List<String> methods(Route route) {
    return route.method().equals("GET") ? List.of("GET", "HEAD") : List.of(route.method());
  }

  private String allowed(String path) {
    return routes.stream()
        .filter(route -> route.match(path).isPresent())
        .flatMap(route -> methods(route).stream())
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private Principal authorised(Route route, Request request) {
    Optional<Role> needed = route.access().role();
    if (needed.isEmpty()) {
      return ANONYMOUS;
    }
    Principal who =
        bearer(request)
            .map(
                token ->
                    tokens
                        .principal(token, isLoopback(request))
                        .orElseThrow(
                            () ->
                                unauthenticated(
                                    route,
                                    request,
                                    "the token is not valid for this fleet: it is unknown, revoked or has expired")))
            .orElseGet(() -> loggedIn(route, request));
    if (!who.role().includes(needed.get())) {
      String reason =
          "token '%s' has the role %s, this needs %s"
              .formatted(who.name(), lower(who.role()), lower(needed.get()));
      report(route, request, who.name(), reason);
      throw new ApiException(ApiError.FORBIDDEN, reason);
    }
    return who;
  }

  private static Optional<String> bearer(Request request) {
    return Optional.ofNullable(request.getHeaders().get(HttpHeader.AUTHORIZATION))
        .filter(header -> header.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(header -> header.substring(BEARER.length()).strip());
  }

  /** The listener without TLS is the one on loopback. */
  private static boolean isLoopback(Request request) {
    return !request.getConnectionMetaData().isSecure();
  }

  private boolean isStillValid(Route route, Request request) {
    try {
      return bearer(request)
          .map(token -> tokens.find(token, isLoopback(request)))
          .orElseGet(() -> tokens.logins().owner(route, request))
          .isPresent();
    } catch (ApiException ended) {
      return false;
    }
  }

  private Principal loggedIn(Route route, Request request) {
    Optional<Principal> owner;
    try {
      owner = tokens.logins().owner(route, request);
    } catch (ApiException e) {
      report(route, request, "", String.valueOf(e.getMessage()));
      throw e;
    }
    return owner.orElseThrow(
        () ->
            unauthenticated(route, request, "the header 'Authorization: Bearer TOKEN' is missing"));
  }

  private ApiException unauthenticated(Route route, Request request, String reason) {
    report(route, request, "", reason);
    return new ApiException(ApiError.UNAUTHENTICATED, reason);
  }

  private void report(Route route, Request request, String principal, String reason) {
    String name = route.method() + " " + route.template();
    refusals.accept(new RefusedLogin(Request.getRemoteAddr(request), name, principal, reason));
  }

  private static String lower(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  private static byte[] body(Request request, int limit) throws IOException {
    long announced = request.getLength();
    if (announced <= limit) {
      try (InputStream in = Content.Source.asInputStream(request)) {
        // Reading one byte beyond the limit detects an oversized body without a declared length.
        byte[] body = in.readNBytes(limit + 1);
        if (body.length <= limit) {
          return body;
        }
      }
    }
    throw new ApiException(
        ApiError.TOO_LARGE,
        "the body has %s bytes, the limit of this path is %d: send %s"
            .formatted(
                announced < 0 ? "more" : Long.toString(announced),
                limit,
                limit == 0 ? "none" : "a smaller one"));
  }

  private static Map<String, String> query(Request request) {
    Map<String, String> values = new HashMap<>();
    for (Fields.Field field : Request.extractQueryParameters(request)) {
      values.put(field.getName(), field.getValue());
    }
    // A client that reconnects repeats its URL, and says in this header where it stopped.
    String resumed = request.getHeaders().get("Last-Event-ID");
    if (resumed != null && !resumed.isEmpty() && streaming(request)) {
      if (!resumed.matches("[0-9]{1,18}")) {
        throw new ApiException(
            ApiError.INVALID,
            "Last-Event-ID is '%s'; send the id of the last event received".formatted(resumed));
      }
      values.put("after", resumed);
    }
    return values;
  }

  private static boolean streaming(Request request) {
    String accept = request.getHeaders().get(HttpHeader.ACCEPT);
    return accept != null && accept.contains(Answer.EVENT_STREAM);
  }
}
