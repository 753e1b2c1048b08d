package io.mycelium.benchmarks.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Spores are held to their gates in virtual time, so that no result depends on this machine. */
@Tag("simulation")
final class SporeSimulationTest {
  private static final long SEED = 1;
  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final double MAX_IDLE_BYTES = 2_000;

  private static SporeScenario scenario(int nodes, boolean pushed) {
    return new SporeScenario(nodes, Duration.ofSeconds(2), Duration.ofMillis(500), pushed, SEED);
  }

  @Test
  void cards_ofAColony_reachNearlyAllInTimeAndCostLittle() {
    SporeFigures figures = SporeSimulation.cards(scenario(100, true));

    assertThat(figures.slowest()).as("%s", figures).isPositive().isLessThan(LIMIT);
    assertThat(figures.idleBytesPerSecond()).as("%s", figures).isBetween(1.0, MAX_IDLE_BYTES);
  }

  @Test
  void heads_amongManyNodes_reachNearlyAllInTimeAndCostLittle() {
    SporeFigures figures = SporeSimulation.heads(scenario(1_000, true));

    assertThat(figures.slowest()).as("%s", figures).isPositive().isLessThan(LIMIT);
    assertThat(figures.idleBytesPerSecond()).as("%s", figures).isBetween(1.0, MAX_IDLE_BYTES);
  }

  @Test
  void gossipAlone_reachesAllLater_andEachSeedIsRepeated() {
    SporeFigures figures = SporeSimulation.heads(scenario(100, false));

    assertThat(figures.slowest()).as("%s", figures).isBetween(LIMIT, Duration.ofSeconds(30));
    assertThat(SporeSimulation.heads(scenario(100, false))).isEqualTo(figures);
  }
}
