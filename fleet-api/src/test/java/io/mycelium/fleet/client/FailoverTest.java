package io.mycelium.fleet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.fleet.operator.UndecidedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client against servers on loopback that are healthy, frozen, or fail within a request. */
final class FailoverTest {
  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> received = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private URI node(String name, HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/health/live", exchange -> reply(exchange, "{}"));
    server.createContext(
        "/v1",
        exchange -> {
          received.add(name + " " + exchange.getRequestURI());
          handler.handle(exchange);
        });
    server.start();
    servers.add(server);
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private URI healthy() throws IOException {
    return node("healthy", exchange -> reply(exchange, "{\"from\":\"healthy\"}"));
  }

  private static void reply(HttpExchange exchange, String body) throws IOException {
    exchange.sendResponseHeaders(200, body.length());
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }

  @Test
  void requests_toAFrozenNode_goToAnother_andACommandNeverReachesTheFrozenOne() throws IOException {
    // Like a stopped process: the kernel accepts connections, and nobody reads them.
    try (ServerSocket frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      List<URI> nodes = List.of(URI.create("http://127.0.0.1:" + frozen.getLocalPort()), healthy());

      JsonNode done = ApiClient.ofAny(nodes, "t").post("/v1/drain", "text/plain", new byte[0]);
      try (Socket first = frozen.accept()) {
        assertThat(new String(first.getInputStream().readNBytes(16), UTF_8))
            .isEqualTo("GET /health/live");
      }
      JsonNode read = ApiClient.ofAny(nodes, "t").get("/v1/nodes");

      assertThat(done.path("from").asText()).isEqualTo("healthy");
      assertThat(read.path("from").asText()).isEqualTo("healthy");
      assertThat(received).containsExactly("healthy /v1/drain", "healthy /v1/nodes");
    }
  }

  @Test
  void post_whoseNodeDiesAfterReadingIt_isRepeatedOnlyIfIdempotent() throws IOException {
    URI dying = node("dying", HttpExchange::close);
    URI healthy = healthy();
    // Both die, so it does not matter which one answers its probe first.
    ApiClient client = ApiClient.ofAny(List.of(dying, node("dying", HttpExchange::close)), "t");

    assertThatThrownBy(() -> client.post("/v1/rollout", "text/plain", new byte[0]))
        .isInstanceOf(UndecidedException.class);
    assertThat(received).containsExactly("dying /v1/rollout");

    JsonNode task =
        ApiClient.ofAny(List.of(dying, healthy), "t").postIdempotent("/v1/tasks", new byte[0]);
    assertThat(task.path("from").asText()).isEqualTo("healthy");
  }

  @Test
  void requests_toAStartingNode_goToAnother() throws IOException {
    URI starting =
        node(
            "starting",
            exchange -> {
              byte[] body =
                  "{\"error\":{\"code\":\"not-ready\",\"message\":\"starting\"}}".getBytes(UTF_8);
              exchange.sendResponseHeaders(503, body.length);
              exchange.getResponseBody().write(body);
              exchange.close();
            });
    List<URI> nodes = List.of(starting, healthy());

    JsonNode done = ApiClient.ofAny(nodes, "t").post("/v1/drain", "text/plain", new byte[0]);
    JsonNode read = ApiClient.ofAny(nodes, "t").get("/v1/nodes");

    assertThat(done.path("from").asText()).isEqualTo("healthy");
    assertThat(read.path("from").asText()).isEqualTo("healthy");
    assertThat(received).contains("starting /v1/nodes");
  }

  @Test
  void follow_whoseNodeDies_continuesAfterTheLastEvent() throws IOException {
    URI first = node("first", exchange -> reply(exchange, "data: {\"name\":\"7\"}\n\n"));
    URI second =
        node("second", exchange -> reply(exchange, "data: {\"name\":\"8\"}\n\ndata: \"\"\n\n"));
    List<String> seen = new ArrayList<>();

    ApiClient.ofAny(List.of(first, second), "t")
        .follow("/v1/events?after=0&id=x", event -> seen.add(event.path("name").asText()));

    assertThat(seen).containsExactly("7", "8");
    assertThat(received).last().isEqualTo("second /v1/events?id=x&after=7");
  }

  @Test
  void answer_thatWasRead_leavesNoTimerThatHoldsIt() throws IOException {
    ApiClient client = ApiClient.ofAny(List.of(healthy()), "t");
    long before = ForkJoinPool.commonPool().getDelayedTaskCount();

    for (int i = 0; i < 10; i++) {
      assertThat(client.get("/v1/nodes").path("from").asText()).isEqualTo("healthy");
    }

    await().until(() -> ForkJoinPool.commonPool().getDelayedTaskCount() < before + 5);
  }
}
