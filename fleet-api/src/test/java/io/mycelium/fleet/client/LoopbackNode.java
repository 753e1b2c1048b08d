package io.mycelium.fleet.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.fleet.api.ApiError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server on loopback that gives prepared answers in their order, and records the requests. */
final class LoopbackNode implements AutoCloseable {
  /** The target is the method, a space and the path with its query. */
  record Request(String target, String authorization, String body) {}

  private record Answer(int status, String body) {}

  final List<Request> requests = new CopyOnWriteArrayList<>();

  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final HttpServer server;

  LoopbackNode() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // A client probes a slow node, which must not use up an answer.
    server.createContext("/health/live", exchange -> send(exchange, new Answer(200, "{}")));
    server.createContext("/v1/", this::serve);
    server.start();
  }

  FleetClient client(String token) {
    URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    return FleetClient.of(List.of(url), token, "");
  }

  /** Prepares an answer, in which single quotes stand for double ones. */
  void answer(int status, String body) {
    answers.add(new Answer(status, body.replace('\'', '"')));
  }

  void answer(String body) {
    answer(200, body);
  }

  void refuse(ApiError error) {
    answer(
        error.status(),
        "{'error': {'code': '%s', 'message': 'the reason'}}".formatted(error.code()));
  }

  List<String> targets() {
    return requests.stream().map(Request::target).toList();
  }

  private void serve(HttpExchange exchange) throws IOException {
    requests.add(
        new Request(
            exchange.getRequestMethod() + " " + exchange.getRequestURI(),
            String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
    if (answers.isEmpty()) {
      answer(400, "{'error': {'code': 'unexpected', 'message': 'no answer is prepared'}}");
    }
    send(exchange, answers.remove());
  }

  private static void send(HttpExchange exchange, Answer answer) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(answer.status(), 0);
      exchange.getResponseBody().write(answer.body().getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
