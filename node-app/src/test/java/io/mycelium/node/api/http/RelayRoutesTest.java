package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RelayRoutesTest {
  private final List<String> targets = new ArrayList<>();

  private static List<Route> node(String name) {
    return Stream.of("/v1/cache", "/v1/{kind}", "/metrics")
        .map(
            template ->
                new Route("GET", template, Access.VIEWER, 0, request -> answer(name, request)))
        .toList();
  }

  private static ApiResponse answer(String node, ApiRequest request) {
    long length = request.number("length", 0);
    return ApiResponse.ok(node + " for " + request.who().name() + "x".repeat((int) length));
  }

  private ApiResponse ask(int route, String kind, Map<String, String> query) {
    RelayRoutes.Carrier carrier =
        (target, request) -> {
          targets.add(target);
          return new RelayRoutes(node("far")).serve(request);
        };
    ApiRequest request =
        new ApiRequest(
            Map.of("kind", kind), query, new byte[0], false, new Principal("ada", Role.VIEWER));
    return new RelayRoutes(node("near")).through(carrier).get(route).handler().handle(request);
  }

  @Test
  void target_ofARouteOfOneNode_answersForTheCaller_andIsIgnoredElsewhere() {
    Map<String, String> target = Map.of("target", "node-2");
    ApiResponse far = new ApiResponse.Text(200, "application/json", "\"far for ada\"");

    assertThat(List.of(ask(0, "", target), ask(1, "swarms", target))).containsOnly(far);
    assertThat(List.of(ask(0, "", Map.of()), ask(1, "tasks", target), ask(2, "", target)))
        .containsOnly(ApiResponse.ok("near for ada"));
    assertThat(targets).containsExactly("node-2", "node-2");
  }

  @Test
  void errors_ofTheTarget_keepTheirStatus() {
    assertThat(ask(0, "", Map.of("target", "n", "length", "x")).toString()).contains("400", "'x'");
    assertThat(ask(0, "", Map.of("target", "n", "length", "1000000")).toString())
        .contains("413", "--url");
    var other = new RelayEndpoint.Request("GET /metrics", Map.of(), Map.of(), "ada", "ADMIN");
    assertThat(new RelayRoutes(node("far")).serve(other).status()).isEqualTo(404);
  }
}
