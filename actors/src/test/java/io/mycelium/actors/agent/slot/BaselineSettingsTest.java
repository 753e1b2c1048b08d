package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.HeldConfiguration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    assertThat(java.conflict(first).orElseThrow())
        .contains("settings of fit have changed", "'job retry JOB'", "'task retry RUN'");
    assertThat(java.conflict(null)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void taskWithAKey_runsOnlyWhereTheFileHasTheValuesOfThatKey(boolean isProgram) {
    Map<String, String> first = Map.of("mode", "first");
    Map<String, String> kept =
        new Baseline(Version.parse("1.0.0"), false, List.of(), Map.of())
            .withFile(Recipe.digest(first))
            .settings();

    assertThat(onNodeWith(Map.of("mode", "second"), isProgram).conflict(kept).orElseThrow())
        .contains("mycelium.conf", "fit", "retry it")
        .doesNotContain("second");
    assertThat(onNodeWith(Map.of(), isProgram).conflict(kept)).isPresent();
    assertThat(onNodeWith(Map.of(), isProgram).conflict(Map.of())).isEmpty();
    assertThat(onNodeWith(first, isProgram).conflict(kept)).isEmpty();
    assertThat(onNodeWith(first, isProgram).values(kept)).isEqualTo(first);
  }

  private static BaselineSettings onNodeWith(Map<String, String> file, boolean isProgram) {
    HeldConfiguration current = new HeldConfiguration(file, live -> live.isEmpty() ? file : live);
    return new BaselineSettings(new ComponentId("fit"), current, isProgram);
  }
}
