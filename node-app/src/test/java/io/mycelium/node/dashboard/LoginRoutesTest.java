package io.mycelium.node.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.Tokens;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LoginRoutesTest {
  private static final Principal ADA = new Principal("ada", Role.ADMIN);

  private final HttpClient client = HttpClient.newHttpClient();
  private volatile String token = "first";
  private Instant now = Instant.EPOCH;

  @Test
  void login_needsBothSecrets_itsOwnSite_andItsToken_andAllowsOnlyTheActions() throws Exception {
    try (HttpApi api = start();
        client) {
      String code =
          field(send(api, "POST /dashboard/codes", "Authorization", "Bearer first"), "code");
      HttpResponse<String> login = send(api, "POST /dashboard/login", "Mycelium-Code", code);
      String set = login.headers().firstValue("Set-Cookie").orElseThrow();
      String cookie = set.substring(0, set.indexOf(';'));
      String key = field(login, "key");
      String[] both = {"Cookie", cookie, "Mycelium-Key", key};

      assertThat(set).contains("Path=/v1", "HttpOnly", "SameSite=Strict");
      assertThat(send(api, "GET /v1/tasks", both).body()).contains("ada");
      assertThat(send(api, "POST /v1/tasks", both).statusCode()).isEqualTo(200);
      assertThat(
              List.of(
                  send(api, "POST /dashboard/login", "Mycelium-Code", code),
                  send(api, "POST /v1/tasks", "Cookie", cookie),
                  send(api, "POST /v1/tasks", "Mycelium-Key", key),
                  send(api, "POST /v1/tasks", "Mycelium-Key", key, "Cookie", cookie + "x")))
          .extracting(HttpResponse::statusCode)
          .containsOnly(401);
      assertThat(
              List.of(
                  send(
                      api,
                      "POST /v1/tasks",
                      "Cookie",
                      cookie,
                      "Mycelium-Key",
                      key,
                      "Sec-Fetch-Site",
                      "same-site"),
                  send(api, "POST /dashboard/codes", both),
                  send(api, "POST /v1/releases", both),
                  send(api, "GET /v1/tokens", both),
                  send(api, "GET /components/x", both)))
          .extracting(HttpResponse::statusCode)
          .containsOnly(403);
      token = "another one of the same name";
      assertThat(send(api, "GET /v1/tasks", both).statusCode()).isEqualTo(401);
      token = "first";
      send(api, "POST /dashboard/logout", "Mycelium-Key", key);
      assertThat(send(api, "GET /v1/tasks", both).statusCode()).isEqualTo(401);
    }
  }

  @Test
  void unsignedCommand_needsAToken_alsoOfAnAdmin() throws Exception {
    try (HttpApi api = start();
        client) {
      String[] bearer = {"Authorization", "Bearer first"};
      String code = field(send(api, "POST /dashboard/codes", bearer), "code");
      HttpResponse<String> login = send(api, "POST /dashboard/login", "Mycelium-Code", code);
      String cookie = login.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
      String[] both = {"Cookie", cookie, "Mycelium-Key", field(login, "key")};
      String submit = "POST /v1/tasks {\"operation\": \"%s\"}";

      assertThat(send(api, submit.formatted("mycelium.exec"), both).statusCode()).isEqualTo(403);
      assertThat(send(api, submit.formatted("mycelium.exec"), bearer).statusCode()).isEqualTo(200);
      assertThat(send(api, submit.formatted("main"), both).statusCode()).isEqualTo(200);
    }
  }

  @Test
  void pages_needNoLogin_haveTheirPolicy_andAreTheOnlyFilesServed() throws Exception {
    try (HttpApi api = start();
        client) {
      assertThat(send(api, "GET /dashboard/").headers().firstValue("Content-Security-Policy"))
          .hasValueSatisfying(
              policy -> assertThat(policy).startsWith("default-src 'none'; script-src 'self';"));
      assertThat(send(api, "GET /dashboard/preact.js").body()).contains("export{");
      assertThat(send(api, "GET /dashboard/kinds.js").body())
          .startsWith("export const KINDS = [{")
          .contains("\"keys\"", "[\"key\",\"role\",\"signs\"]");
      assertThat(send(api, "GET /").headers().firstValue("Location")).hasValue("dashboard/");
      for (String file : List.of("Pages.class", "none.js", "%2Freference.conf", "x%2Fapp.js")) {
        assertThat(send(api, "GET /dashboard/" + file).statusCode()).as(file).isEqualTo(404);
      }
    }
  }

  @Test
  void codesAndLogins_endWithTheirTime() {
    Logins logins = new Logins(() -> now, new SecureRandom());
    Logins.Login login = logins.logIn(logins.newCode("hash")).orElseThrow();
    String late = logins.newCode("hash");

    now = Instant.EPOCH.plus(Logins.CODE_LIFETIME);
    assertThat(logins.logIn(late)).isEmpty();
    assertThat(logins.token(login)).hasValue("hash");
    now = Instant.EPOCH.plus(Logins.LOGIN_LIFETIME);
    assertThat(logins.token(login)).isEmpty();
  }

  @Test
  void codes_overTheLimit_replaceOnlyThoseOfTheSameToken() {
    Logins logins = new Logins(() -> now, new SecureRandom());
    String other = logins.newCode("other");
    List<String> own =
        IntStream.rangeClosed(0, Logins.MAX_PER_TOKEN)
            .mapToObj(_ -> logins.newCode("own"))
            .toList();

    assertThat(logins.logIn(own.get(0))).isEmpty();
    assertThat(logins.logIn(own.get(1))).isPresent();
    assertThat(logins.logIn(other)).isPresent();
  }

  private HttpApi start() {
    Tokens tokens = new Tokens(() -> List.of(new ApiToken(ADA, ApiToken.hash(token))));
    LoginRoutes login =
        new LoginRoutes(new Logins(() -> Instant.EPOCH, new SecureRandom()), tokens);
    Route.Handler whoami = request -> ApiResponse.ok(request.who());
    List<Route> routes = new ArrayList<>(login.routes());
    routes.add(new Route("GET", "/v1/tokens", Access.ADMIN, 0, whoami));
    routes.add(new Route("GET", "/v1/{kind}", Access.VIEWER, 0, whoami));
    routes.add(new Route("POST", "/v1/{kind}", Access.OPERATOR, 100, whoami));
    routes.add(new Route("GET", "/components/x", Access.VIEWER, 0, whoami));
    return HttpApi.start(HttpSettings.loopback(0), tokens.with(login), routes);
  }

  private HttpResponse<String> send(HttpApi api, String line, String... headers) throws Exception {
    String[] parts = line.split(" ", 3);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(api.address().resolve(parts[1]))
            .method(
                parts[0], HttpRequest.BodyPublishers.ofString(parts.length > 2 ? parts[2] : ""));
    return client.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static String field(HttpResponse<String> response, String name) {
    return Json.readObject(response.body().getBytes(UTF_8), "the answer").path(name).asText();
  }
}
