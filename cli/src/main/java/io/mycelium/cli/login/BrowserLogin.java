package io.mycelium.cli.login;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.dashboard.BrowserLauncher;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SecurityApi.TokenFacts;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gets a person's token: the browser logs in with the provider, and returns to a loopback port. */
final class BrowserLogin {
  /** The usual port. Many providers demand the exact address that was registered with them. */
  static final int PORT = 7489;

  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String PATH = "/callback";

  private BrowserLogin() {}

  /** Waits for the person, and returns the token. */
  static String token(ApiClient fleet, int port, PrintWriter err) {
    HttpServer server = listen(port);
    try {
      String redirect = "http://127.0.0.1:%d%s".formatted(server.getAddress().getPort(), PATH);
      SecurityApi.LoginStart start =
          fleet.send(SecurityApi.START_LOGIN.at().body(new SecurityApi.LoginRequest(redirect)));
      if (!FleetOptions.isAddress(start.url())) {
        throw new RefusedException("the node answered without the address of a provider");
      }
      CompletableFuture<Map<String, String>> returned = new CompletableFuture<>();
      server.createContext(PATH, exchange -> receive(exchange, start.state(), returned));
      server.start();
      err.println("Log in within %d minutes at %s".formatted(LIMIT.toMinutes(), start.url()));
      BrowserLauncher.open(start.url(), Contexts.ofUser().folder(), System.getenv())
          .ifPresent(reason -> err.println("Open it yourself: " + reason));
      err.flush();
      Map<String, String> answer =
          returned
              .completeOnTimeout(
                  Map.of("error", "no answer in time"), LIMIT.toSeconds(), TimeUnit.SECONDS)
              .join();
      if (!answer.containsKey("code")) {
        throw new RefusedException(
            "the provider has not logged you in (%s); try again"
                .formatted(
                    answer.getOrDefault(
                        "error_description", answer.getOrDefault("error", "no code"))));
      }
      var proof = new SecurityApi.LoginProof(answer.get("code"), start.verifier(), redirect);
      return fleet
          .send(SecurityApi.FINISH_LOGIN.at().body(proof))
          .as(TokenFacts.Created.class)
          .token();
    } finally {
      server.stop(0);
    }
  }

  private static HttpServer listen(int port) {
    try {
      return HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
    } catch (IOException | IllegalArgumentException e) {
      throw new RefusedException(
          "port %d can't take the browser's return (%s); choose another with --callback-port"
              .formatted(port, e.getMessage()),
          e);
    }
  }

  /** Any page can send the browser here, so only a request with the state counts. */
  private static void receive(
      HttpExchange exchange, String state, CompletableFuture<Map<String, String>> returned)
      throws IOException {
    Map<String, String> query =
        Stream.of(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "").split("&"))
            .map(pair -> pair.split("=", 2))
            .filter(pair -> pair.length == 2)
            .collect(
                Collectors.toMap(
                    pair -> pair[0],
                    pair -> URLDecoder.decode(pair[1], StandardCharsets.UTF_8),
                    (first, _) -> first));
    boolean ours = state.equals(query.get("state"));
    byte[] text =
        (ours ? "Go back to your terminal." : "This is not the login that the command waits for.")
            .getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(ours ? 200 : 400, text.length);
      exchange.getResponseBody().write(text);
    }
    if (ours) {
      returned.complete(query);
    }
  }
}
