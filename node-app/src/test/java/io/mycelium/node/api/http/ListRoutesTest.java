package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.FakeFleet;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ListRoutesTest {
  private final FakeFleet fleet = new FakeFleet();
  private final HttpClient client = HttpClient.newHttpClient();
  private HttpApi api;

  @BeforeEach
  void start() {
    List<Resource> releases =
        List.of(
            release("a", "red", "yanked", 1),
            release("b", "blue", "yanked", 2),
            release("c", "red", "live", 3));
    fleet.has(ResourceKind.RELEASES, () -> releases);
    fleet.has(ResourceKind.STATEMENTS, () -> releases);
    ApiToken token = new ApiToken(new Principal("viewer", Role.VIEWER), ApiToken.hash("s"));
    api =
        HttpApi.start(
            new HttpSettings("127.0.0.1", 0, Set.of(), 8, 2),
            new Tokens(() -> List.of(token)),
            Routes.over(fleet.api()));
  }

  @AfterEach
  void stop() {
    client.shutdownNow();
    api.close();
  }

  @ParameterizedTest
  @CsvSource({
    "releases, abc,",
    "releases?state=Yanked&component=red, a,",
    "releases?since=2020-03-02T00:00:00Z&until=2020-03-03T00:00:00Z, b,",
    "releases?until=-1h&limit=2, ab, b",
    "releases?limit=2&cursor=a, bc,",
    "releases?order=newest&limit=1&component=red&cursor=c, a,",
    "statements?order=newest&limit=1, c, c"
  })
  void list_withParameters_isThatPage(String path, String names, String next) throws Exception {
    JsonNode page = Json.MAPPER.readTree(send(request(path)).body());

    assertThat(String.join("", page.path("items").findValuesAsText("name"))).isEqualTo(names);
    assertThat(page.path("next").textValue()).isEqualTo(next);
  }

  @ParameterizedTest
  @CsvSource({
    "releases?limit=0, limit 0 is not within 1 to 10000",
    "releases?limit=4294967297, limit 4294967297",
    "releases?order=up, use oldest or newest",
    "releases?cursor=gone, start again without a cursor",
    "releases?since=noon, is not a time",
    "releases?since=now&until=-1h, swap them",
    "releases?node=n, 'their filters: component, state, time'"
  })
  void list_withABadParameter_namesIt(String path, String message) throws Exception {
    HttpResponse<String> response = send(request(path));

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains(message);
  }

  @Test
  void stream_withLastEventId_continuesThereInsteadOfAtItsUrl() throws Exception {
    fleet.happens("8", "last");
    HttpRequest.Builder stream = request("events?after=2").header("Accept", "text/event-stream");

    assertThat(send(stream.copy().header("Last-Event-ID", "7")).body()).contains("id: 8");
    assertThat(fleet.eventQueries()).extracting(query -> query.after()).containsExactly(7L);
    assertThat(send(stream.header("Last-Event-ID", "-1")).body()).contains("Last-Event-ID is '-1'");
  }

  private static Resource release(String name, String component, String state, int day) {
    return new Resource(
        name,
        Map.of("component", component, "state", state, "time", "2020-03-0" + day + "T00:00:00Z"));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(api.address() + "/v1/" + path))
        .header("Authorization", "Bearer s");
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
