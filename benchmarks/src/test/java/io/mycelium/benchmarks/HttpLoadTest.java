package io.mycelium.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clients against the JDK's server on loopback. */
final class HttpLoadTest {
  private final Set<String> bodies = ConcurrentHashMap.newKeySet();
  private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
  private HttpServer server;
  private HttpLoad load;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 64);
    server.createContext("/", this::echo);
    server.start();
    URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    load = new HttpLoad(List.of(address), _ -> {});
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void echo(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      byte[] body = exchange.getRequestBody().readAllBytes();
      bodies.add(new String(body, UTF_8));
      connections.add(exchange.getRemoteAddress());
      if (path.equals("/closing")) {
        exchange.getResponseHeaders().add("Connection", "close");
      }
      exchange.sendResponseHeaders(
          path.equals("/failing") ? 500 : 200, path.equals("/chunked") ? 0 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static HttpLoad.Call post(String path) {
    return (connection, client, number) -> {
      String body = "é " + client + "-" + number;
      assertThat(connection.request(path, body)).asString(UTF_8).isEqualTo(body);
    };
  }

  @ParameterizedTest
  @CsvSource({"/plain, 1", "/chunked, 1", "/closing, 3"})
  void alone_keepsItsConnectionUnlessTheServerClosesIt(String path, int expected) {
    var _ = load.alone("step", post(path), 3);

    assertThat(connections).hasSize(expected);
  }

  @Test
  void count_inTwoBursts_makesEachCallOnceWithANameOfItsOwn() {
    var _ = load.count("step", post("/plain"), 50);
    var _ = load.count("step", post("/plain"), 7);

    assertThat(bodies).hasSize(57);
  }

  @Test
  void during_whenOneClientFails_stopsTheOthers() {
    HttpLoad.Call call =
        (connection, client, number) ->
            post(client.endsWith("-31") ? "/failing" : "/plain").run(connection, client, number);

    assertThatThrownBy(() -> load.during("step", call, Duration.ofHours(1)))
        .isInstanceOf(RunFailedException.class)
        .hasMessageContaining("/failing answered 500");
  }
}
