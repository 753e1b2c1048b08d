package io.mycelium.runtime.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.Registration;
import io.mycelium.api.json.Json;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.port.StreamPort;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.channels.Channels;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The HTTP routes of one slot. It listens while it has a route, and checks each caller's role. */
final class SlotHttp implements HttpRoutes {
  private static final Pattern METHOD = Pattern.compile("[A-Z]{1,16}");
  private static final Pattern PATH = Pattern.compile("(?:/(?:[\\w.~-]*|\\{\\w+}))+");
  private static final int MAX_PATH_LENGTH = 256;

  private final SlotAcceptor acceptor;
  private final List<Route> routes = new CopyOnWriteArrayList<>();
  private @Nullable Registration listening;

  private record Route(String method, String path, Role role, ExchangeHandler handler) {
    /** The values of the placeholders, if the path matches. */
    Optional<Map<String, String>> match(String rawPath) {
      String[] expected = path.split("/", -1);
      String[] actual = rawPath.split("/", -1);
      Map<String, String> values = new HashMap<>();
      boolean matches = expected.length == actual.length;
      for (int i = 0; matches && i < expected.length; i++) {
        if (expected[i].startsWith("{")) {
          values.put(expected[i].substring(1, expected[i].length() - 1), decode(actual[i]));
        } else {
          matches = expected[i].equals(actual[i]);
        }
      }
      return matches ? Optional.of(values) : Optional.empty();
    }
  }

  SlotHttp(SlotAcceptor acceptor) {
    this.acceptor = acceptor;
  }

  @Override
  public Registration route(String method, String path, Handler handler) {
    Role role = Set.of("GET", "HEAD").contains(method) ? Role.VIEWER : Role.OPERATOR;
    return serve(
        method,
        path,
        role,
        exchange -> {
          Response response = handler.handle(exchange.request());
          if (response.body().length > MAX_RESPONSE_BYTES) {
            throw new IllegalArgumentException(
                "the response has %d bytes, the limit is %d: stream it with serve"
                    .formatted(response.body().length, MAX_RESPONSE_BYTES));
          }
          exchange
              .respond(response.status(), Map.of("content-type", response.contentType()))
              .write(response.body());
        });
  }

  @Override
  public synchronized Registration serve(
      String method, String path, Role role, ExchangeHandler handler) {
    acceptor.resources().requireOpen();
    if (!METHOD.matcher(method).matches()
        || path.length() > MAX_PATH_LENGTH
        || !PATH.matcher(path).matches()) {
      throw new IllegalArgumentException(
          "route '%s %s' is not like 'GET /items/{name}'".formatted(method, path));
    }
    if (routes.stream()
        .anyMatch(each -> each.method().equals(method) && each.path().equals(path))) {
      throw new IllegalStateException("route '%s %s' exists already".formatted(method, path));
    }
    if (routes.size() >= MAX_ROUTES) {
      throw new IllegalStateException(
          "the slot has %d routes, which is the limit".formatted(MAX_ROUTES));
    }
    Route route = new Route(method, path, role, handler);
    routes.add(route);
    if (listening == null) {
      listening = acceptor.listen(StreamPort.Kind.HTTP, HttpHeads.TIMEOUT, this::answer);
    }
    return acceptor.resources().track(() -> remove(route));
  }

  private synchronized void remove(Route route) {
    routes.remove(route);
    if (routes.isEmpty() && listening != null) {
      listening.close();
      listening = null;
    }
  }

  private void answer(StreamPort.Accepted accepted, SlotStream stream) throws IOException {
    HttpHeads.Request head = HttpHeads.Request.decode(accepted.name());
    List<Route> atPath = routes.stream().filter(r -> r.match(head.path()).isPresent()).toList();
    Route route =
        atPath.stream()
            .filter(each -> each.method().equals(head.method()))
            .findFirst()
            .orElse(null);
    Served exchange =
        new Served(head, stream, route == null ? Map.of() : route.match(head.path()).orElseThrow());
    if (atPath.isEmpty()) {
      exchange.error(404, "not-found", "the component has no route " + head.path());
    } else if (route == null) {
      exchange.error(405, "method-not-allowed", "the route does not support " + head.method());
    } else if (head.role().compareTo(route.role()) < 0) {
      exchange.error(
          403,
          "forbidden",
          "token '%s' has the role %s, this needs %s"
              .formatted(head.principal(), lower(head.role()), lower(route.role())));
    } else {
      handle(route, exchange);
    }
    exchange.body.flush();
  }

  private void handle(Route route, Served exchange) throws IOException {
    try {
      route.handler().handle(exchange);
      if (!exchange.started) {
        throw new IllegalStateException("the handler returned without a response");
      }
    } catch (Exception e) {
      if (exchange.stream.isOpen()) {
        acceptor.log().error("%s %s has failed".formatted(route.method(), route.path()), e);
      }
      if (exchange.started) {
        throw new IOException("the response was aborted");
      }
      exchange.error(500, "internal", "the component could not answer; its log has the cause");
    }
  }

  private static String lower(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  private static String decode(String path) {
    return URLDecoder.decode(path.replace("+", "%2B"), UTF_8);
  }

  private static final class Served implements Exchange {
    private final HttpHeads.Request head;
    private final SlotStream stream;
    private final Map<String, String> pathValues;
    private final Request request;
    private final OutputStream body;
    private volatile boolean started;

    Served(HttpHeads.Request head, SlotStream stream, Map<String, String> pathValues) {
      this.head = head;
      this.stream = stream;
      this.pathValues = pathValues;
      // Closing either body must leave the stream open for the other.
      InputStream in =
          new FilterInputStream(Channels.newInputStream(stream)) {
            @Override
            public void close() {}
          };
      request = new Request(head.method(), decode(head.path()), head.query(), head.principal(), in);
      body =
          new BufferedOutputStream(Channels.newOutputStream(stream)) {
            @Override
            public void close() throws IOException {
              flush();
            }
          };
    }

    @Override
    public Request request() {
      return request;
    }

    @Override
    public Role role() {
      return head.role();
    }

    @Override
    public Map<String, String> pathValues() {
      return pathValues;
    }

    @Override
    public Map<String, List<String>> headers() {
      return head.headers();
    }

    @Override
    public OutputStream respond(int status, Map<String, String> headers) throws IOException {
      if (started) {
        throw new IllegalStateException("the response has started already");
      }
      stream.writeChunk(new HttpHeads.Response(status, headers).encode());
      started = true;
      return body;
    }

    void error(int status, String code, String message) throws IOException {
      respond(status, Map.of("content-type", "application/json"))
          .write(Json.bytes(Map.of("error", Map.of("code", code, "message", message))));
    }
  }
}
