package io.mycelium.node.api.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.TasksApi;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The hint in refusals of unknown work. */
final class SealedHintsTest {
  @Test
  void unknownWork_pointsToTheAudit_onlyWithSealedEvents() {
    assertThatThrownBy(() -> refuse("there is no 'a' in jobs", true))
        .hasMessageContaining("audit why job a'");
    assertThatThrownBy(() -> refuse("option after: there is no task 'b'; submit it first", true))
        .hasMessageContaining("audit why task b'");
    assertThatThrownBy(() -> refuse("there is no task 'b'", false))
        .hasMessage("there is no task 'b'");
    assertThatThrownBy(() -> refuse("there is no 'c' in nodes", true))
        .hasMessage("there is no 'c' in nodes");
  }

  private static void refuse(String message, boolean hasSealed) {
    Route route =
        Route.responding(
            TasksApi.ERASE_TASK,
            _ -> {
              throw new ApiException(ApiError.NOT_FOUND, message);
            });
    ApiRequest request =
        new ApiRequest(Map.of(), Map.of(), new byte[0], false, new Principal("ada", Role.ADMIN));
    var _ = SealedHints.over(List.of(route), () -> hasSealed).getFirst().handler().handle(request);
  }
}
