package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.stream.StreamExchange;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ComponentRoutesTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Answers one request with its body, after it has read all of it. */
  private static void echo(StreamPort port, long listener) {
    long stream = port.accept(listener).orElseThrow().stream();
    Optional<byte[]> body = port.read(stream, LIMIT);
    assertThat(port.read(stream, LIMIT)).isEmpty();
    port.write(stream, new HttpHeads.Response(200, Map.of()).encode(), LIMIT);
    body.ifPresent(bytes -> port.write(stream, bytes, LIMIT));
    port.close(stream, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void request_withOrWithoutABody_reachesTheComponent(String body) throws Exception {
    Tokens tokens =
        new Tokens(() -> List.of(new ApiToken(new Principal("a", Role.ADMIN), ApiToken.hash("a"))));
    StreamExchange.Dialer none =
        _ -> {
          throw new IOException("there is no other node");
        };
    try (StreamExchange streams = new StreamExchange(none, System::nanoTime);
        HttpApi api =
            HttpApi.start(
                HttpSettings.loopback(0), tokens, List.of(ComponentRoutes.over(streams)));
        HttpClient client = HttpClient.newHttpClient()) {
      StreamPort port = streams.port(new ComponentId("echo"));
      long listener = port.listen(StreamPort.Kind.HTTP);
      Thread.startVirtualThread(() -> echo(port, listener));

      HttpResponse<String> answer =
          client.send(
              HttpRequest.newBuilder(api.address().resolve("/components/echo/"))
                  .header("Authorization", "Bearer a")
                  .method(
                      body.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());

      assertThat(answer.body()).isEqualTo(body);
      assertThat(answer.statusCode()).isEqualTo(200);
    }
  }
}
