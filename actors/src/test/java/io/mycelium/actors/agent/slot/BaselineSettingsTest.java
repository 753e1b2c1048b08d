package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.HeldConfiguration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BaselineSettingsTest {
  @Test
  void changedSettings_areKeptForAProgram_andFailAnyOtherComponent() {
    Map<String, String> first = Map.of("mode", "first");
    Baseline baseline = new Baseline(Version.parse("1.0.0"), false, List.of(), first);
    HeldConfiguration current = new HeldConfiguration(first, live -> live);
    BaselineSettings program = new BaselineSettings(new ComponentId("fit"), current, true);
    BaselineSettings java = new BaselineSettings(new ComponentId("fit"), current, false);
    assertThat(java.conflict(baseline)).isEmpty();

    current.replace(Map.of("mode", "second"));

    assertThat(program.values(baseline)).isEqualTo(first);
    assertThat(program.conflict(baseline)).isEmpty();
    assertThat(java.conflict(baseline).orElseThrow()).contains("settings of fit have changed");
    assertThat(java.conflict(null)).isEmpty();
  }
}
