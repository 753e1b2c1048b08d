package io.mycelium.consensus.bft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TwinsTest {
  private static final VotingRule WITHOUT_LOCK =
      block -> block.parent().round() + 1 == block.round() || block.timeouts() != null;

  @Test
  void jolteon_inSeededScenarios_agreesAndRecovers() {
    passes(0, 20);
  }

  @Test
  @Tag("consensus")
  void jolteon_inManyScenarios_agreesAndRecovers() {
    passes(20, 400);
  }

  @Test
  void scenarios_withoutTheLockRule_findAFork() {
    // About one scenario in a hundred does; the search starts shortly before a known one.
    long seed =
        LongStream.range(80, 1000)
            .filter(each -> new TwinsScenario(each, WITHOUT_LOCK).forks())
            .findFirst()
            .orElseThrow(() -> new AssertionError("no scenario catches the missing lock rule"));

    assertThat(new TwinsScenario(seed, VotingRule.JOLTEON).forks()).as("seed %d", seed).isFalse();
  }

  private static void passes(long firstSeed, long endSeed) {
    int convictions = 0;
    for (long seed = firstSeed; seed < endSeed; seed++) {
      TwinsScenario scenario = new TwinsScenario(seed, VotingRule.JOLTEON);
      assertThat(scenario.forks()).as("seed %d forks", seed).isFalse();
      convictions += scenario.recovers() ? 1 : 0;
    }
    assertThat(convictions).as("scenarios in which the twins were caught").isPositive();
  }
}
