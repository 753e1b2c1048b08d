package io.mycelium.actors.agent.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.step.Recipe;
import io.mycelium.actors.task.body.Baseline;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.runtime.HeldConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BaselineSettingsTest {
  private static final ComponentId FIT = new ComponentId("fit");
  private static final ComponentId LIBRARY = new ComponentId("library");
  private static final Map<String, String> FIRST = Map.of("mode", "first");
  private static final Map<String, String> SECOND = Map.of("mode", "second");

  private final HeldConfiguration current = new HeldConfiguration(FIRST, live -> live);

  @Test
  void changedSettings_areKeptForAProgram_andFailAnyOtherComponent() {
    Map<String, String> kept = kept(FIT, FIRST, Map.of());
    BaselineSettings program = new BaselineSettings(FIT, Map.of(FIT, current), true);
    BaselineSettings java = new BaselineSettings(FIT, Map.of(FIT, current), false);
    assertThat(java.conflicts(kept).get()).isEmpty();

    current.replace(SECOND);

    assertThat(program.values(kept)).isEqualTo(FIRST);
    assertThat(program.conflicts(kept).get()).isEmpty();
    assertThat(java.conflicts(kept).get().orElseThrow())
        .contains("settings of fit have changed", "'job retry JOB'", "'task retry RUN'");
    assertThat(java.conflicts(null).get()).isEmpty();
  }

  @Test
  void changedSettingsOfADependency_failTheAttempt_alsoIfTheChangeIsUndone() {
    Map<String, String> kept = kept(LIBRARY, FIRST, Map.of());
    BaselineSettings java = new BaselineSettings(FIT, Map.of(LIBRARY, current), false);
    Supplier<Optional<String>> running = java.conflicts(kept);
    assertThat(running.get()).isEmpty();

    current.replace(SECOND);
    assertThat(java.conflicts(kept).get().orElseThrow()).contains("of library have changed");

    current.replace(FIRST);
    assertThat(running.get().orElseThrow()).contains("of library have changed");
    assertThat(java.conflicts(kept).get()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void task_runsOnlyWhereTheFileHasTheValuesOfItsBaseline(boolean isProgram) {
    Map<String, String> kept = kept(FIT, Map.of(), FIRST);

    assertThat(onNodeWith(SECOND, isProgram).conflicts(kept).get().orElseThrow())
        .contains("mycelium.conf", "fit", "job retry")
        .doesNotContain("second");
    assertThat(onNodeWith(Map.of(), isProgram).conflicts(kept).get()).isPresent();
    assertThat(onNodeWith(FIRST, isProgram).conflicts(kept).get()).isEmpty();
    assertThat(onNodeWith(FIRST, isProgram).values(kept)).isEqualTo(FIRST);
  }

  private static Map<String, String> kept(
      ComponentId component, Map<String, String> live, Map<String, String> file) {
    return new Baseline(Version.parse("1.0.0"), false, List.of(), live)
        .withFile(component, Recipe.digest(file))
        .settings();
  }

  private static BaselineSettings onNodeWith(Map<String, String> file, boolean isProgram) {
    HeldConfiguration held = new HeldConfiguration(file, live -> live.isEmpty() ? file : live);
    return new BaselineSettings(FIT, Map.of(FIT, held), isProgram);
  }
}
