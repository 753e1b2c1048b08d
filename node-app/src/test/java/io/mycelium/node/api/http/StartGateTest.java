package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Readiness;
import io.mycelium.fleet.api.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StartGateTest {
  private final AtomicBoolean isReady = new AtomicBoolean();
  private final List<String> handled = new ArrayList<>();

  private void call(String path) {
    Route.Handler handler = _ -> ApiResponse.ok(handled.add(path));
    Route route =
        StartGate.over(
                List.of(new Route("POST", path, Access.OPERATOR, 0, handler)),
                () -> new Readiness(isReady.get(), "this node is starting"))
            .getFirst();
    Principal who = new Principal("test", Role.OPERATOR);
    var _ = route.handler().handle(new ApiRequest(Map.of(), Map.of(), new byte[0], false, who));
  }

  @Test
  void submission_beforeTheNodeIsReady_hasNoEffect() {
    assertThatThrownBy(() -> call("/v1/tasks"))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.error().status()).isEqualTo(503));
    call("/health/ready");
    call("/v1/releases");
    isReady.set(true);
    call("/v1/tasks");

    assertThat(handled).containsExactly("/health/ready", "/v1/releases", "/v1/tasks");
  }
}
