package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.mycelium.api.ComponentId;
import org.junit.jupiter.api.Test;

final class StorageQuotasTest {
  private static final ComponentId PLAIN = new ComponentId("plain");

  private static StorageQuotas with(String components) {
    return StorageQuotas.from(
        ConfigFactory.parseString(
            "mycelium.storage { data = 10, scratch = 5, max-data = 100, max-scratch = 50, components { %s } }"
                .formatted(components)));
  }

  @Test
  void quota_isTheOperators_elseTheManifests_elseTheDefault() {
    StorageQuotas quotas = with("\"acme.vm\".data = 1000");

    assertThat(quotas.data().of(PLAIN, 0)).isEqualTo(10);
    assertThat(quotas.data().of(PLAIN, 100)).isEqualTo(100);
    assertThat(quotas.data().of(new ComponentId("acme.vm"), 5000)).isEqualTo(1000);
    assertThat(quotas.scratch().of(new ComponentId("acme.vm"), 0)).isEqualTo(5);
  }

  @Test
  void quota_aboveTheMaximumOrMisspelt_isRefusedWithItsKey() {
    assertThatThrownBy(() -> with("").scratch().of(PLAIN, 51))
        .hasMessageContaining("51 bytes, the limit is 50: raise mycelium.storage.max-scratch");
    assertThatThrownBy(() -> with("acme.vm.data = 1"))
        .hasMessageContaining("quote a component's name");
    assertThatThrownBy(() -> with("plain.data = 0")).hasMessageContaining("\"plain\".data is 0");
  }
}
