package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.DiscoveryApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RoutesTokenTest {
  private final Route route =
      new ComponentScope((_, _) -> Optional.empty(), _ -> false, _ -> new byte[0])
          .over(
              List.of(
                  Route.responding(DiscoveryApi.GET_TRAEFIK_ROUTES, _ -> ApiResponse.ok(Map.of()))))
          .getFirst();

  private ApiResponse read(String... components) {
    Principal who = new Principal("proxy", Role.VIEWER, List.of(components), "");
    return route.handler().handle(new ApiRequest(Map.of(), Map.of(), new byte[0], false, who));
  }

  @Test
  void routes_needATokenWithoutLimits_orWithTheirWholeName() {
    assertThat(read()).isNotNull();
    assertThat(read("shop", "mycelium.routes")).isNotNull();
    for (String pattern : List.of("m*", "mycelium.*", "shop")) {
      assertThatThrownBy(() -> read(pattern)).hasMessageContaining("--components mycelium.routes");
    }
  }
}
