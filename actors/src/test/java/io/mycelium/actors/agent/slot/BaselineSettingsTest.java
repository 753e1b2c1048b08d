package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.runtime.HeldConfiguration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BaselineSettingsTest {
  @Test
  void changedSettings_areKeptForAProgram_andFailAnyOtherComponent() {
    Map<String, String> first = Map.of("mode", "first");
    HeldConfiguration current = new HeldConfiguration(first, live -> live);
    BaselineSettings program = new BaselineSettings(new ComponentId("fit"), current, true);
    BaselineSettings java = new BaselineSettings(new ComponentId("fit"), current, false);
    assertThat(java.conflict(first)).isEmpty();

    current.replace(Map.of("mode", "second"));

    assertThat(program.values(first)).isEqualTo(first);
    assertThat(program.conflict(first)).isEmpty();
    assertThat(java.conflict(first).orElseThrow()).contains("settings of fit have changed");
    assertThat(java.conflict(null)).isEmpty();
  }
}
