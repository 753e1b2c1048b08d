package io.mycelium.runtime.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SecretVersionsTest {
  @Test
  void removals_beyondTheLimit_areForgotten_butNoSecretThatWasSetAgain() {
    ComponentId app = new ComponentId("app");
    SecretVersions versions = new SecretVersions();
    versions.removed(app, "again", 2);
    versions.changed(app, "again", 3);
    for (int i = 0; i <= SecretVersions.MAX_REMOVALS; i++) {
      versions.removed(app, "s" + i, 2);
    }

    assertThat(versions.port(app, _ -> Optional.empty()).versions())
        .containsEntry("again", 3L)
        .containsEntry("s1", 2L)
        .doesNotContainKey("s0");
  }
}
