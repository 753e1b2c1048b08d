package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The hint in refusals of unknown work. */
final class SealedHintsTest {
  @Test
  void unknownWork_pointsToTheAudit_onlyWithSealedEvents() {
    assertThatThrownBy(() -> describe("jobs", true)).hasMessageContaining("audit why job a'");
    assertThatThrownBy(() -> describe("tasks", true)).hasMessageContaining("audit why task a'");
    assertThatThrownBy(() -> describe("tasks", false)).hasMessage("unknown");
    assertThatThrownBy(() -> describe("nodes", true)).hasMessage("unknown");
  }

  private static void describe(String kind, boolean hasSealed) {
    Route route =
        Route.responding(
            ResourcesApi.GET_RESOURCE,
            _ -> {
              throw new ApiException(ApiError.NOT_FOUND, "unknown");
            });
    ApiRequest request =
        new ApiRequest(
            Map.of("kind", kind, "name", "a"),
            Map.of(),
            new byte[0],
            false,
            new Principal("ada", Role.ADMIN));
    var _ = SealedHints.over(List.of(route), () -> hasSealed).getFirst().handler().handle(request);
  }
}
