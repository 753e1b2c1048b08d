package io.mycelium.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ScenarioTest {
  @Test
  void text_withCommentsAndCrLf_givesTheSameScenario() {
    Scenario scenario = Scenario.of(7);
    assertThat(Scenario.parse(("# a note\n" + scenario).replace("\n", "\r\n"))).isEqualTo(scenario);
  }

  @Test
  void text_thatIsWrong_isRefusedWithAnExample() {
    assertThatThrownBy(() -> Scenario.parse("")).hasMessageContaining("seed 7 nodes 3");
    assertThatThrownBy(() -> Scenario.parse("seed 1 nodes 3\nat 1 burn n1 for 1 x1"))
        .hasMessageContaining("burn n1 for 1 x1' is not a step like");
    assertThatThrownBy(() -> Scenario.parse("seed 1 nodes 2\nat 1 crash n3 for 1 x1"))
        .hasMessageContaining("[n1, n2]");
  }
}
