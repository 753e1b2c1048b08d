package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RevocationWatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final List<ApiToken> valid =
      new CopyOnWriteArrayList<>(List.of(token("ada"), token("bob")));
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private static ApiToken token(String name) {
    return new ApiToken(new Principal(name, Role.VIEWER), ApiToken.hash(name));
  }

  /** A stream that says nothing between its first line and its end. */
  private void quiet(ApiResponse.EventSink sink) throws IOException {
    sink.heartbeat();
    ended.join();
    sink.event("", "end", "");
  }

  private static CompletableFuture<String> follow(HttpClient client, HttpApi api, String token)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(api.address().resolve("/quiet"))
            .header("Authorization", "Bearer " + token)
            .build();
    Stream<String> lines = client.send(request, HttpResponse.BodyHandlers.ofLines()).body();
    return CompletableFuture.supplyAsync(
        () -> lines.collect(Collectors.joining()), Thread::startVirtualThread);
  }

  @Test
  void stream_ofARevokedToken_isClosed_andOthersGoOn() throws Exception {
    Route route =
        new Route("GET", "/quiet", Access.VIEWER, 0, _ -> new ApiResponse.Stream(this::quiet));
    try (HttpApi api =
            HttpApi.start(HttpSettings.loopback(0), new Tokens(() -> valid), List.of(route));
        HttpClient client = HttpClient.newHttpClient()) {
      CompletableFuture<String> other = follow(client, api, "bob");
      CompletableFuture<String> revoked = follow(client, api, "ada");

      valid.remove(token("ada"));

      try {
        assertThat(revoked).failsWithin(LIMIT).withThrowableOfType(ExecutionException.class);
      } finally {
        ended.complete(null);
      }
      assertThat(other).succeedsWithin(LIMIT).asString().contains("event: end");
    }
  }

  @Test
  void token_thatTheFleetHasDropped_isRefusedThoughTheCopyHasIt() {
    Tokens tokens = new Tokens(() -> valid).without(token("ada")::equals);

    assertThat(tokens.principal("ada", true)).isEmpty();
    assertThat(tokens.principal("bob", true)).isPresent();
  }

  @Test
  void tokenOfTheMachine_countsOnlyOnLoopback() {
    Tokens tokens = new Tokens(() -> valid).withMachine(() -> Optional.of(token("machine")));

    assertThat(tokens.principal("machine", true)).contains(token("machine").principal());
    assertThat(tokens.principal("machine", false)).isEmpty();
  }
}
