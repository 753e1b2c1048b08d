package io.mycelium.benchmarks.swarm;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ScenarioTest {
  @Test
  void gateThatIsLeftOut_holdsOnlyWhereNobodyAskedForIt() {
    assertThat(work(true).leftOut("B3 left out: not root").holds()).isFalse();
    assertThat(work(false).leftOut("B3 left out: not root").holds()).isTrue();
  }

  @Test
  void entrantThatTakesMinutes_racesOnce() {
    assertThat(Scenario.isOver(List.of())).isFalse();
    assertThat(Scenario.isOver(List.of(took(30)))).isFalse();
    assertThat(Scenario.isOver(List.of(took(410)))).isTrue();
  }

  @Test
  void warmUp_endsByItsRacesItsBytesOrItsTime() {
    assertThat(Scenario.wantsWarmUp(List.of(), 1, Long.MAX_VALUE)).isTrue();
    assertThat(Scenario.wantsWarmUp(nCopies(19, took(3)), 5, 64_000_000)).isTrue();
    assertThat(Scenario.wantsWarmUp(nCopies(20, took(3)), 5, 64_000_000)).isFalse();
    assertThat(Scenario.wantsWarmUp(nCopies(4, took(3)), 5, 512_000_000)).isFalse();
    assertThat(Scenario.wantsWarmUp(nCopies(3, took(30)), 5, 64_000_000)).isFalse();
  }

  private static Race took(double seconds) {
    return new Race(List.of(1.0, seconds), 0, 0, List.of());
  }

  private static Scenario.Work work(boolean asked) {
    Path any = Path.of("any");
    return new Scenario.Work(any, any, 1, asked, new PrintWriter(Writer.nullWriter()));
  }
}
