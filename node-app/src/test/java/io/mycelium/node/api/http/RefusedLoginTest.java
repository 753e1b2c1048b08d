package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class RefusedLoginTest {

  @Test
  void refusals_forCredentials_areReported_withoutTheCallersText() throws Exception {
    Route.Handler refusing =
        _ -> {
          throw new ApiException(ApiError.FORBIDDEN, "quotes the body");
        };
    List<Route> routes =
        List.of(
            new Route("GET", "/admin/{name}", Access.ADMIN, 0, refusing),
            new Route("GET", "/join", Access.PUBLIC, 0, refusing),
            new Route("GET", "/task", Access.VIEWER, 0, refusing));
    Tokens tokens =
        new Tokens(
            () -> List.of(new ApiToken(new Principal("vic", Role.VIEWER), ApiToken.hash("v"))));
    List<RefusedLogin> reported = new CopyOnWriteArrayList<>();

    try (HttpApi api = HttpApi.start(HttpSettings.loopback(0), tokens, routes, reported::add);
        HttpClient client = HttpClient.newHttpClient()) {
      for (String call : List.of("wrong /admin/x", "v /admin/x", "v /join", "v /task")) {
        String[] parts = call.split(" ", 2);
        client.send(
            HttpRequest.newBuilder(api.address().resolve(parts[1]))
                .header("Authorization", "Bearer " + parts[0])
                .build(),
            HttpResponse.BodyHandlers.discarding());
      }
    }

    String admin = "GET /admin/{name}";
    assertThat(reported)
        .containsExactly(
            new RefusedLogin(
                "127.0.0.1",
                admin,
                "",
                "the token is not valid for this fleet: it is unknown, revoked or has expired"),
            new RefusedLogin(
                "127.0.0.1", admin, "vic", "token 'vic' has the role viewer, this needs admin"),
            new RefusedLogin(
                "127.0.0.1", "GET /join", "", "the join token or signature was refused"));
  }
}
