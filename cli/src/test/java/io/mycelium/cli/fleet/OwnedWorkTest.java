package io.mycelium.cli.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class OwnedWorkTest {
  @Test
  void afterRevocation_withoutAFleet_tellsALoginFromAToken() {
    Supplier<ApiClient> down =
        () -> {
          throw new RefusedException("no node is ready");
        };

    assertThat(OwnedWork.afterRevocation("ci", down)).endsWith("start no further tasks");
    assertThat(OwnedWork.afterRevocation("oidc:ada@example.org", down)).endsWith("go on");
  }
}
